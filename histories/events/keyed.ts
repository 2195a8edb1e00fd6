import {
  type HistoryEvent,
  type Key,
  type OpEvent,
  isFaultEvent,
} from '../../core/history/event.ts';
import type { Json } from '../../core/json.ts';
import { queries, updates } from '../mapping/conventions.ts';
import { type Unrecognized, quote } from '../mapping/input-report.ts';

/** Rewrites a client event into the form that checkers expect. */
export type EventTransform = (event: OpEvent) => OpEvent;

/** Whether values are `[key value]` pairs. `auto` infers it. */
export type Keyed = 'auto' | 'yes' | 'no';

/**
 * Creates a function that takes the key out of `[key value]` pairs, as `jepsen.independent` writes
 * them; a cas may have `[key from to]`. The function throws for a value that is not a pair. Returns
 * null if the values are not keyed.
 *
 * `auto` requires that no sampled event has a key field, that every invocation has a pair, that
 * every completion has the same key or no result, and that some invocation passes only the key, as
 * in `:read [3 nil]`. Reads may omit the key from their results, if all of them do.
 */
export function createKeySplitter(
  beginning: readonly HistoryEvent[],
  keyed: Keyed,
): EventTransform | null {
  const hasKey = (event: HistoryEvent): boolean => !isFaultEvent(event) && event.key !== undefined;
  if (keyed === 'no' || (keyed === 'auto' && beginning.some(hasKey))) return null;
  const isBare = haveBareResults(beginning) ? isResult : () => false;
  if (keyed === 'auto' && !looksKeyed(beginning, isBare)) return null;
  const invokedKey = new Map<number, Key>();
  return (event) => {
    const key = invokedKey.get(event.process);
    if (isBare(event) && key !== undefined) return { ...event, key };
    const own = split(event, key, keyed);
    if (own.phase === 'invoke' && own.key !== undefined) invokedKey.set(own.process, own.key);
    return own;
  };
}

interface KeyAndValue {
  readonly key: Key;
  readonly value: Json;
}

/** Splits a `[key value]` pair. Returns null for any other value. */
export function pairOfKey(value: Json): KeyAndValue | null {
  if (!Array.isArray(value) || value.length !== 2) return null;
  const [key = null, own = null] = value as readonly Json[];
  return typeof key === 'string' || typeof key === 'number' ? { key, value: own } : null;
}

/** Like `pairOfKey`, but also accepts `[key from to]` for a cas. */
function splitEventValue({ op, value }: OpEvent): KeyAndValue | null {
  if (op !== 'cas' || !Array.isArray(value) || value.length !== 3) return pairOfKey(value);
  const [key = null, ...fromAndTo] = value as readonly Json[];
  return typeof key === 'string' || typeof key === 'number' ? { key, value: fromAndTo } : null;
}

function isResult({ phase, op, key, value }: OpEvent): boolean {
  return phase === 'ok' && queries.has(op) && key === undefined && value !== null;
}

/** Whether some read returns no pair, and none a pair with the key that it was invoked with. */
function haveBareResults(events: readonly HistoryEvent[]): boolean {
  const keys = new Map<number, Key | undefined>();
  let isBare = false;
  for (const event of events) {
    if (isFaultEvent(event)) continue;
    if (event.phase === 'invoke') keys.set(event.process, pairOfKey(event.value)?.key);
    if (!isResult(event)) continue;
    const key = keys.get(event.process);
    const pair = pairOfKey(event.value);
    if (key === undefined || pair?.key === key) return false;
    isBare ||= pair === null;
  }
  return isBare;
}

function looksKeyed(events: readonly HistoryEvent[], isBare: (event: OpEvent) => boolean): boolean {
  const keys = new Map<number, Key>();
  let passedKeyAlone = false;
  for (const event of events) {
    if (isFaultEvent(event) || isBare(event)) continue;
    const pair = splitEventValue(event);
    if (event.phase === 'invoke') {
      if (pair === null) return false;
      keys.set(event.process, pair.key);
      if (pair.value === null) passedKeyAlone = true;
    } else if (pair === null ? !mayLackKey(event) : pair.key !== keys.get(event.process)) {
      return false;
    }
  }
  return passedKeyAlone;
}

/** Whether a completion's value is null, an error or an acknowledgement instead of a result. */
function mayLackKey({ phase, op, value }: OpEvent): boolean {
  if (phase === 'invoke') return false;
  return value === null || phase !== 'ok' || (updates.has(op) && typeof value !== 'object');
}

/**
 * Reports a history whose reads are invoked with `[key nil]` although not all of its values are pairs.
 * Checking it as one object would mix up its keys.
 */
export function findKeyedConflict(events: readonly HistoryEvent[]): Unrecognized | null {
  const read = events.find(
    (event) =>
      !isFaultEvent(event) &&
      event.phase === 'invoke' &&
      event.key === undefined &&
      (event.op === 'read' || event.op === 'get') &&
      pairOfKey(event.value)?.value === null,
  );
  if (read === undefined) return null;
  return {
    field: 'value',
    problem:
      `event ${read.index} reads ${quote(read.value)}, which looks like a [key value] pair, but not every operation has such a pair with one key ` +
      '(--keyed no is right only if the history has one object, whose values are pairs)',
  };
}

/** A completion without a result takes the key of its invocation. */
function split(event: OpEvent, invokedKey: Key | undefined, keyed: Keyed): OpEvent {
  if (event.key !== undefined) return event;
  const pair = splitEventValue(event);
  if (pair !== null) return { ...event, ...pair };
  if (mayLackKey(event)) {
    return invokedKey === undefined ? event : { ...event, key: invokedKey };
  }
  const advice =
    keyed === 'auto'
      ? 'as the first events have them; --keyed no takes all values as they are'
      : 'as --keyed yes says';
  throw new NotKeyed(
    `expected a [key value] pair at event ${event.index}, ${advice}; got ${JSON.stringify(event.value).slice(0, 100)}`,
  );
}

/** Thrown for a value that is not a pair in a keyed history. */
export class NotKeyed extends Error {
  override readonly name = 'NotKeyed';
}
