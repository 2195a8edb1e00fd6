import { findMax } from '../../../core/arrays.ts';
import type { Json } from '../../../core/json.ts';
import { sameValue } from '../../models/value.ts';
import type { Partition } from '../partition.ts';
import { type Culprit, findLastWitness } from './contradiction.ts';
import { completedBefore, wasInvokedBy } from './timing.ts';

/** The value that an operation observed (`found`) and the value that it stored (`left`), if any. */
export interface Access {
  readonly found?: Json;
  readonly left?: Json;
}

/**
 * Checks whether the non-linearizable operation observed a value that was never written (`nothing
 * wrote it`) or already overwritten, and returns null if neither is evident. For an overwritten
 * value, returns the index of an operation that observed or stored a different value, began after
 * every write of the older value had ended, and ended before the non-linearizable one began.
 */
export function findOverwrite(
  accesses: readonly Access[],
  part: Partition,
  { culprit, init }: { readonly culprit: Culprit; readonly init: Json },
): number | 'nothing wrote it' | null {
  const { operations } = part;
  const { at: stuck } = culprit;
  const value = accesses[stuck]?.found;
  if (value === undefined) return null;
  const calledAt = operations.calls[stuck] ?? 0;
  const returnedAt = operations.returns[stuck] ?? 0;
  const writers = [...accesses.keys()].filter((at) => {
    const left = accesses[at]?.left;
    if (at === stuck || left === undefined || !sameValue(left, value)) return false;
    return wasInvokedBy(operations, at, returnedAt);
  });
  if (writers.length === 0 && !sameValue(init, value)) return 'nothing wrote it';
  const lastWriteEnded = Math.max(
    -1,
    findMax(writers.map((at) => operations.returns[at] ?? Infinity)),
  );
  const witness = findLastWitness(part, culprit, (at) => {
    // A delete stores null, so `??` would not do.
    const { found, left: other = found } = accesses[at] ?? {};
    if (at === stuck || other === undefined || sameValue(other, value)) return false;
    return (
      (operations.calls[at] ?? 0) > lastWriteEnded && completedBefore(operations, at, calledAt)
    );
  });
  return witness < 0 ? null : witness;
}
