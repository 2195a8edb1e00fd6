import { type HistoryEvent, type OpEvent, isFaultEvent } from '../../core/history/event.ts';
import {
  type History,
  type Operation,
  historyOf,
  operationsOf,
} from '../../core/history/history.ts';
import { type Json, isObject } from '../../core/json.ts';
import { findVisibilityBounds, registerOps } from './last-seen.ts';
import { findLockDependencies, lockOps } from './lock-parts.ts';
import { type Span, type Spans, createSpans } from './spans.ts';

/** A history as operations that can be removed and reassembled. */
export interface HistoryParts {
  readonly operations: readonly Operation[];
  /** Returns the history of just these operations, and of the faults that are kept. */
  historyOf(left: readonly Operation[]): History;
  /**
   * Returns the subset that is closed under dependencies: an operation is removed with any
   * operation that may have written a value that it observed, and with the last writer of that
   * value. A violation in the rest is then one of the whole history, because nothing in the rest
   * depends on what was removed.
   */
  closed(left: readonly Operation[]): readonly Operation[];
}

/** Splits a history into operations that the shrinker can remove and reassemble. */
export function splitHistory(history: History, keptFaultIds: readonly number[] = []): HistoryParts {
  const faults = [...history.events()].filter(
    (event) => isFaultEvent(event) && keptFaultIds.includes(event.faultId),
  );
  const operations = operationsOf(history);
  const observed = new Map(operations.map((each) => [each, listObservedValues(each)]));
  const written = new Map(operations.map((each) => [each, listWrittenValues(each)]));
  const lastSeen = findVisibilityBounds(operations);
  const isLocked = operations.some(({ invoke }) => lockOps.has(invoke.op));
  const lacking = isLocked ? findLockDependencies(operations) : null;
  return {
    operations,
    historyOf: (left) => historyOf(eventsOf(left, faults)),
    closed(left) {
      const kept = new Set(left);
      const gone = trackRemovedWrites(operations.flatMap((each) => written.get(each) ?? []));
      let fresh = operations.filter((each) => !kept.has(each));
      while (fresh.length > 0) {
        for (const each of fresh) {
          const seen = { from: each.invoke.index, to: lastSeen(each) };
          for (const name of written.get(each) ?? []) gone.add(name, seen);
        }
        const lacks = lacking?.(kept);
        fresh = [...kept].filter((each) => {
          if (lacks?.(each) === true) return true;
          const own = { from: each.invoke.index, to: each.complete?.index ?? Infinity };
          return (observed.get(each) ?? []).some((name) => gone.concerns(name, own));
        });
        for (const each of fresh) kept.delete(each);
      }
      return operations.filter((each) => kept.has(each));
    },
  };
}

/**
 * Returns the faults of a history and its operations on one key, which keep their indexes. Those
 * depend on no others, except in a history of locks, for which it returns null.
 */
export function selectKey(history: History, key: string): History | null {
  const events: HistoryEvent[] = [];
  for (const event of history.events()) {
    if (!isFaultEvent(event) && lockOps.has(event.op)) return null;
    if (isFaultEvent(event) || String(event.key) === key) events.push(event);
  }
  return { events: () => events };
}

/** Tracks the values that removed operations wrote. */
function trackRemovedWrites(written: readonly string[]) {
  const left = new Map<string, number>();
  for (const name of written) left.set(name, (left.get(name) ?? 0) + 1);
  const seen = new Map<string, Spans>();
  return {
    add(name: string, span: Span): void {
      left.set(name, (left.get(name) ?? 0) - 1);
      const spans = seen.get(name) ?? createSpans();
      seen.set(name, spans);
      spans.add(span);
    },
    /**
     * Whether an operation in this span may have observed a removed write, or a value that now has
     * no writer.
     */
    concerns: (name: string, span: Span): boolean =>
      left.get(name) === 0 || seen.get(name)?.meet(span) === true,
  };
}

/** Returns the events in their original order, with new indexes. */
function eventsOf(
  operations: readonly Operation[],
  faults: readonly HistoryEvent[],
): HistoryEvent[] {
  const events = operations.flatMap(({ invoke, complete }) =>
    complete === undefined ? [invoke] : [invoke, complete],
  );
  return [...events, ...faults]
    .sort((a, b) => a.index - b.index)
    .map((event, index) => ({ ...event, index }));
}

/** A result such as `{ existed: true }` names no value, so it depends on every write to its key. */
const anyValue = '*';

/** Lists the values that an operation wrote, by key. A failed operation wrote none. */
function listWrittenValues({ invoke, complete }: Operation): readonly string[] {
  if (complete?.phase === 'fail' || invoke.op === 'read' || lockOps.has(invoke.op)) return [];
  return named(invoke, [...valuesIn(invoke).slice(invoke.op === 'cas' ? 1 : 0), anyValue]);
}

/** Blind writes, which do not depend on an earlier value. */
const blind: ReadonlySet<string> = new Set([
  'write',
  'put',
  'append',
  'add',
  'enqueue',
  'push',
  'send',
]);

function listObservedValues({ invoke, complete }: Operation): readonly string[] {
  const { op } = invoke;
  if (lockOps.has(op)) return [];
  const hasResult =
    (op === 'delete' || op === 'append') && isObject(complete?.value) && !isObject(invoke.value);
  if (hasResult) return named(invoke, [anyValue]);
  const asked = op === 'read' ? [] : valuesIn(invoke);
  // Any other value explains a mismatch.
  if (op === 'cas' && complete?.phase === 'fail')
    return named(invoke, [...asked.slice(0, 1), anyValue]);
  if (op === 'cas') return named(invoke, asked.slice(0, 1));
  const lines = complete?.phase === 'ok' ? valuesIn(complete) : [];
  const needed = blind.has(op)
    ? lines.filter((each) => !asked.includes(each))
    : [...asked, ...lines];
  return named(invoke, needed);
}

function named({ key }: OpEvent, values: readonly string[]): readonly string[] {
  return values.map((value) => JSON.stringify([key, value]));
}

/** For a register, null is a value; elsewhere it is a placeholder for a result. */
function valuesIn({ op, value }: OpEvent): readonly string[] {
  return namesOf(value, registerOps.has(op) ? ['null'] : []);
}

/**
 * Lists the numbers and strings in a value. Of a micro-operation `[action, key, value]`, only the
 * value counts.
 */
function namesOf(value: Json, ofNothing: readonly string[]): readonly string[] {
  if (value === null) return ofNothing;
  if (typeof value === 'boolean') return [];
  if (typeof value !== 'object') return [JSON.stringify(value)];
  const inside = (each: Json | undefined): readonly string[] => namesOf(each ?? null, ofNothing);
  if (!Array.isArray(value)) return Object.values(value).flatMap(inside);
  const list = value as readonly Json[];
  const isStep = list.length === 3 && typeof list[0] === 'string';
  return (isStep ? list.slice(2) : list).flatMap(inside);
}
