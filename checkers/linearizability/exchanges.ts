import type { Model, ModelOperation } from '../models/model.ts';
import { valueKey } from '../models/value.ts';
import type { ObjectName, ObjectView } from '../models/view.ts';
import { createScratchArray } from './scratch.ts';

/**
 * The value that an operation observed in a register (`found`) and the value that it stored
 * (`left`), as interned numbers. A write has `nothing` as `found`, and a read has it as `left`. A
 * set element is also a register: 0 if absent, 1 if present. Operations with equal exchanges have
 * the same effect.
 */
export interface Exchange {
  readonly found: number;
  readonly left: number;
}

export type RegisterLike = Extract<ObjectName, 'register' | 'set'>;

export const nothing = -1;
/** The `found` of an operation whose exchange is not cached. */
export const notCached = -2;

/** Interns values: equal values get the same number, and different values different numbers. */
export type ValueNumbers = (key: string | number) => number;

/** Integers below this limit represent themselves. Two interned numbers fit into one double. */
const firstOther = 2 ** 25;
const maxNumbers = 2 * firstOther;

/** Creates a function that interns values as integers. */
export function createValueNumbers(): ValueNumbers {
  const others = new Map<string | number, number>();
  return (key) => {
    if (typeof key === 'number' && Number.isInteger(key) && key >= 0 && key < firstOther)
      return key;
    let number = others.get(key);
    if (number === undefined) others.set(key, (number = firstOther + others.size));
    return number;
  };
}

/**
 * The cached exchanges of completed operations. They are recorded while events are paired and still
 * in the CPU cache: rereading a million events later would take longer than the check itself.
 */
export interface CachedExchanges {
  readonly object: RegisterLike;
  readonly numberOf: ValueNumbers;
  /** The value that the operation observed, or `notCached`. */
  found(at: number): number;
  /** The value that the operation stored. Its exchange must be cached. */
  left(at: number): number;
}

export interface ExchangeRecorder {
  /** Caches an operation's exchange. `call` and `completion` are the indexes of its events. */
  note(operation: ModelOperation, call: number, completion: number): void;
  /**
   * Copies an exchange to place `at` of `total`. In the order of the history, those of one key are so
   * far apart that each would miss the CPU cache.
   */
  move(call: number, completion: number, at: number, total: number): void;
  /** Returns the exchanges from a place on, or undefined if the object is not a register. */
  noted(start: number): CachedExchanges | undefined;
}

/** Creates a cache of the value that each operation observed and the value that it stored. */
export function createExchangeRecorder(model: Model, places: number): ExchangeRecorder {
  const numberOf = createValueNumbers();
  /** Holds `found` at the index of the call and `left` at the index of the return. */
  let byEventIndex: Int32Array | null = null;
  let byPlace: Int32Array | null = null;
  let object: RegisterLike | null = null;
  let isOver = model.view === undefined;
  return {
    move(call, completion, at, total) {
      if (byEventIndex === null) return;
      byPlace ??= createScratchArray(2 * total, notCached);
      byPlace[2 * at] = byEventIndex[call] as number;
      byPlace[2 * at + 1] = byEventIndex[completion] as number;
    },
    noted(start) {
      if (object === null || byPlace === null) return undefined;
      const values = byPlace;
      return {
        object,
        numberOf,
        found: (at) => values[2 * (start + at)] as number,
        left: (at) => values[2 * (start + at) + 1] as number,
      };
    },
    note(operation, call, completion) {
      if (isOver) return;
      const view = model.view?.(operation) ?? null;
      if (view === null) return;
      if (view.object !== 'register' && view.object !== 'set') {
        isOver = true;
        return;
      }
      object ??= view.object;
      if (view.object !== object) return;
      byEventIndex ??= createScratchArray(places, notCached);
      byEventIndex[call] = getObservedValue(view, numberOf);
      byEventIndex[completion] = getStoredValue(view, numberOf);
    },
  };
}

/**
 * Packs the value that an operation observed and the value that it stored, both interned, into one
 * number. Returns null if they are not cached.
 */
export function encodeExchange(exchanges: CachedExchanges | undefined, at: number): number | null {
  const found = exchanges === undefined ? notCached : exchanges.found(at);
  if (exchanges === undefined || found === notCached) return null;
  return (found + 1) * maxNumbers + exchanges.left(at) + 1;
}

/**
 * Returns a view of the cached observed and stored values that covers only the operations at the
 * given indexes, in that order.
 */
export function selectExchanges(
  noted: CachedExchanges,
  places: ArrayLike<number>,
): CachedExchanges {
  return {
    ...noted,
    found: (at) => noted.found(places[at] as number),
    left: (at) => noted.left(places[at] as number),
  };
}

type RegisterLikeView = Extract<ObjectView, { readonly object: RegisterLike }>;

/**
 * Returns the interned value that an operation observed, or `nothing`. Set membership is 0 or 1.
 */
export function getObservedValue(view: RegisterLikeView, numberOf: ValueNumbers): number {
  switch (view.kind) {
    case 'read':
      return numberOf(valueKey(view.value));
    case 'cas':
      return numberOf(valueKey(view.from));
    case 'contains':
      return view.present ? 1 : 0;
    case 'write':
    case 'add':
    case 'remove':
      return nothing;
  }
}

/** Returns the interned value that an operation stored, or `nothing`. Set membership is 0 or 1. */
export function getStoredValue(view: RegisterLikeView, numberOf: ValueNumbers): number {
  switch (view.kind) {
    case 'write':
      return numberOf(valueKey(view.value));
    case 'cas':
      return numberOf(valueKey(view.to));
    case 'add':
      return 1;
    case 'remove':
      return 0;
    case 'read':
    case 'contains':
      return nothing;
  }
}
