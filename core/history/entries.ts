// The operations on ordered maps. Each `key` of a history is one map, whose own keys are called entries.
import type { Json } from '../json.ts';

/** The entries from `first` to `last`, both included. */
export type EntryRange = Readonly<Record<'first' | 'last', string>>;

export type Entry = readonly [name: string, value: Json];

/** A read, a write or a deletion within a transaction. */
export type EntryStep = readonly [action: 'r' | 'w' | 'd', name: string, value: Json];

/**
 * The entries that the workloads use in each map. With few of them, most operations meet. Some begin with
 * another, because a scan that continues after a key must not skip the keys that extend it.
 */
export const entryNames: readonly string[] = ['a', 'ab', 'abb', 'b', 'c', 'd', 'e', 'f'];
export const allEntries: EntryRange = { first: 'a', last: 'f' };

/** The read-only operations. */
export const entryReads: readonly string[] = ['get-entry', 'scan', 'read-entries'];
export const entryUpdates: readonly string[] = [
  'put-entry',
  'delete-entry',
  'delete-range',
  'txn-with-deletes',
];

export function isInRange(name: string, { first, last }: EntryRange): boolean {
  return first <= name && name <= last;
}

export function isEntry(value: unknown): value is Entry {
  return Array.isArray(value) && value.length === 2 && typeof value[0] === 'string';
}

export function isEntryStep(value: unknown): value is EntryStep {
  return (
    Array.isArray(value) &&
    value.length === 3 &&
    ['r', 'w', 'd'].includes(value[0] as string) &&
    typeof value[1] === 'string'
  );
}

/** Whether a transaction's result has the steps of its request, whatever they have read. */
export function hasSameSteps(
  result: unknown,
  request: readonly EntryStep[],
): result is readonly EntryStep[] {
  return (
    Array.isArray(result) &&
    result.length === request.length &&
    result.every(
      (step, at) => isEntryStep(step) && step[0] === request[at]?.[0] && step[1] === request[at][1],
    )
  );
}
