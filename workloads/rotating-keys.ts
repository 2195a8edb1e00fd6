import { type HistoryEvent, type Op, type OpEvent, isFaultEvent } from '../core/event.ts';
import type { OpGenerator } from '../core/generator.ts';
import type { Json } from '../core/json.ts';
import type { Rng } from '../core/rng.ts';
import type { WorkloadOptions, Workload } from '../core/workload.ts';

/** One of the keys in use. */
export interface Slot {
  readonly key: number;
  /** The number of operations on it so far. */
  readonly issued: number;
  /** The last value that a client observed. */
  readonly seen: Json;
  /** The operation that was drawn last for it, which may still be in flight. */
  readonly previous?: Op;
}

export interface Draws {
  /** Generates the next operation on a key. `fresh` is a number that has not been used before. */
  readonly op: (slot: Slot, fresh: number, rng: Rng) => Op;
  /** Returns the observed value after a successful operation, if `op` needs it. */
  readonly seen?: (event: OpEvent, before: Json) => Json;
}

interface State {
  readonly options: WorkloadOptions;
  readonly draws: Draws;
  readonly slots: readonly Slot[];
  readonly nextKey: number;
  readonly nextFresh: number;
}

/**
 * Generates operations on independent keys, and replaces each key after `opsPerKey` of them. Every
 * key then has a short history, which keeps the check cheap.
 */
export function rotatingKeys(options: WorkloadOptions, draws: Draws): OpGenerator {
  const slots = Array.from({ length: options.keys }, (_, key) => freshSlot(key));
  return operations({
    options,
    draws,
    slots,
    nextKey: options.keys,
    nextFresh: options.firstValue ?? 1,
  });
}

/** Creates a generator of reads and one kind of update, whose argument is unique by default. */
export function mixReadsWith(update: string, value?: Json): Workload['generator'] {
  return (options) =>
    rotatingKeys(options, {
      op: ({ key }, fresh, rng) =>
        rng.float() < options.readRatio
          ? { op: 'read', key, value: null }
          : { op: update, key, value: value ?? fresh },
    });
}

function freshSlot(key: number): Slot {
  return { key, issued: 0, seen: null };
}

function operations(state: State): OpGenerator {
  return {
    next({ rng }) {
      const at = rng.int(0, state.slots.length - 1);
      const op = state.draws.op(state.slots[at] as Slot, state.nextFresh, rng);
      return { kind: 'op', draw: { op }, then: operations(issue(state, at, op)) };
    },
    update: (event) => operations(see(state, event)),
  };
}

function issue(state: State, at: number, previous: Op): State {
  const slot = state.slots[at] as Slot;
  const spent = slot.issued + 1 >= state.options.opsPerKey;
  const next = spent ? freshSlot(state.nextKey) : { ...slot, issued: slot.issued + 1, previous };
  return {
    ...state,
    slots: state.slots.with(at, next),
    nextKey: state.nextKey + (spent ? 1 : 0),
    nextFresh: state.nextFresh + 1,
  };
}

function see(state: State, event: HistoryEvent): State {
  if (state.draws.seen === undefined || isFaultEvent(event) || event.phase !== 'ok') return state;
  const at = state.slots.findIndex((slot) => slot.key === event.key);
  const slot = state.slots[at];
  if (slot === undefined) return state;
  const seen = state.draws.seen(event, slot.seen);
  return { ...state, slots: state.slots.with(at, { ...slot, seen }) };
}
