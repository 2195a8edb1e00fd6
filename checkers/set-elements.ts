import { findPartitionPoint } from '../core/collections/binary-search.ts';
import type { OpEvent } from '../core/history/event.ts';
import type { Operation } from '../core/history/history.ts';
import type { Json } from '../core/json.ts';
import { outcomeOf, successOf } from './violations.ts';
import { valueKey } from './models/value.ts';

/** The history of one set element. */
export interface Element {
  readonly value: Json;
  /** The call of the first `add` that did not fail. */
  readonly added: OpEvent;
  /** The return that first proved it to be in the set: of an `add`, or of a read that showed it. */
  known: OpEvent | null;
  acknowledged: boolean;
  /** The return of the last read that showed it. */
  seen: OpEvent | null;
  /** The indexes of the final reads that showed it. */
  readonly finalReads: number[];
  /** The index of the last read so far that showed it. */
  shownIn: number;
  /** The index of the next read that must show it; -1 until that is known. */
  next: number;
  /**
   * The number of reads that missed it although they began after it was `known`, and the index of
   * the last.
   */
  missed: number;
  lastMissed: number;
}

/** A read that succeeded. */
export interface Read {
  readonly invoke: OpEvent;
  readonly complete: OpEvent;
  readonly values: readonly Json[];
}

/** Builds a tracking record for each element that has an `add` that did not fail. */
export function collectElements(
  operations: readonly Operation[],
): ReadonlyMap<string | number, Element> {
  const elements = new Map<string | number, Element>();
  for (const operation of operations) {
    if (operation.invoke.op === 'add' && outcomeOf(operation) !== 'fail') {
      recordAdd(elements, operation);
    }
  }
  return elements;
}

function recordAdd(elements: Map<string | number, Element>, operation: Operation): void {
  const { value } = operation.invoke;
  const element = elements.get(valueKey(value)) ?? {
    value,
    added: operation.invoke,
    known: null,
    acknowledged: false,
    seen: null,
    finalReads: [],
    shownIn: -1,
    next: -1,
    missed: 0,
    lastMissed: -1,
  };
  elements.set(valueKey(value), element);
  const complete = successOf(operation);
  if (complete === null) return;
  element.known = earlier(element.known, complete);
  element.acknowledged = true;
}

/** Records that a read showed an element. */
export function recordObservation(element: Element, { complete }: Read): void {
  element.known = earlier(element.known, complete);
  element.seen = later(element.seen, complete);
}

const earlier = (one: OpEvent | null, other: OpEvent): OpEvent =>
  one !== null && one.index <= other.index ? one : other;
const later = (one: OpEvent | null, other: OpEvent): OpEvent =>
  one !== null && one.index >= other.index ? one : other;

/**
 * Records that the read at index `place` contained the element, and adds to `element.missed` the
 * reads skipped since it was known to be in the set or last seen. Call it in the order of the
 * reads.
 */
export function countMissesBefore(element: Element, reads: readonly Read[], place: number): void {
  if (element.known === null) return;
  if (element.next < 0) element.next = firstAfter(reads, element.known);
  if (place < element.next) return;
  if (place > element.next) {
    element.missed += place - element.next;
    element.lastMissed = place - 1;
  }
  element.next = place + 1;
}

/** Returns the index of the first read that began after an event. */
function firstAfter(reads: readonly Read[], event: OpEvent): number {
  return findPartitionPoint(reads.length, (at) => (reads[at]?.invoke.index ?? 0) <= event.index);
}

/** The first final read that lacks the element although it began after the element was known. */
export function findFinalMiss(
  { known, finalReads: showing }: Element,
  finalReads: ReadonlyMap<number, Read>,
): Read | undefined {
  if (known === null || showing.length === finalReads.size) return undefined;
  const places = new Set(showing);
  for (const [place, read] of finalReads) {
    if (read.invoke.index > known.index && !places.has(place)) return read;
  }
  return undefined;
}
