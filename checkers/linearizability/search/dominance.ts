import { doneField, usedField } from './configuration.ts';
import type { UsedSets } from './used-sets.ts';
import type { Window } from './window.ts';

/** Whether the first of two rows dominates the second. Both must be of one group. */
export type Dominance = (one: Int32Array, from: number, other: Int32Array, to: number) => boolean;

/**
 * Creates the test of whether one search configuration makes another redundant. One configuration
 * *dominates* another if it can be continued in every way in which the other can. The other one is
 * not needed then. At the same level and in the same state, this holds if
 * - the first has done all reads that the other has done: a read that is done only removes a duty;
 * - both have done the same updates: an update that is not done may still be needed, or may still
 *   have to happen;
 * - for each blind operation, it is droppable in the first, or it is the same in both: a droppable
 *   operation may still happen but need not;
 * - the first has used no indeterminate operation that the other has not.
 */
export function createDominance({ words, reads, blinds }: Window, usedSets: UsedSets): Dominance {
  const droppableField = doneField + words;
  return (one, from, other, to) => {
    for (let word = 0; word < words; word++) {
      const done = one[from + doneField + word] as number;
      const droppable = one[from + droppableField + word] as number;
      const otherDone = other[to + doneField + word] as number;
      const otherDroppable = other[to + droppableField + word] as number;
      const blind = blinds[word] as number;
      const worse =
        (otherDone & (reads[word] as number) & ~done) |
        (otherDone & blind & ~(done | droppable)) |
        (done & blind & ~otherDone) |
        (otherDroppable & ~droppable);
      if (worse !== 0) return false;
    }
    return usedSets.within(one[from + usedField] as number, other[to + usedField] as number);
  };
}
