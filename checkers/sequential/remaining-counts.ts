import type { Program } from './program.ts';

/** Counts each session's remaining operations per partition. */
export interface RemainingCounts {
  count(operation: number, by: 1 | -1): void;
  /** Whether no other session has a remaining operation on the same partition. */
  isUncontended(operation: number): boolean;
}

/**
 * Creates counters of the operations that the search has not yet ordered, per process and key. They
 * show when only one process has operations left on a key.
 */
export function createRemainingCounts({
  operations,
  sessions,
  crashed,
  parts,
}: Program): RemainingCounts {
  const all = new Int32Array(parts.length);
  const own = sessions.map(() => new Map<number, number>());
  const sessionOf = new Map(sessions.flatMap((each, at) => each.map((one) => [one, at] as const)));
  const count = (operation: number, by: 1 | -1): void => {
    const part = operations[operation]?.part ?? 0;
    all[part] = (all[part] ?? 0) + by;
    const mine = own[sessionOf.get(operation) ?? -1];
    mine?.set(part, (mine.get(part) ?? 0) + by);
  };
  for (const each of sessions.flat()) count(each, 1);
  for (const { operation } of crashed) count(operation, 1);
  return {
    count,
    isUncontended(operation) {
      const part = operations[operation]?.part ?? 0;
      return own[sessionOf.get(operation) ?? -1]?.get(part) === all[part];
    },
  };
}
