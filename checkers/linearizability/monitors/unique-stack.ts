// cspell:words Abdulla Mathur
import type { Model } from '../../models/model.ts';
import type { Decider } from '../decider.ts';
import type { Operations } from '../operations.ts';
import type { Collection, Lifetimes } from './collection.ts';
import { createCoverTree } from './cover-tree.ts';
import { createRangeMax } from './range-max.ts';
import { sortIndexes } from '../../../core/collections/sort-indexes.ts';
import { sortCallTimes, upperBound, lowerBound } from './points.ts';
import { countPresent, createNextEmptyLookup, findInvalidEmpties } from './presence.ts';
import { createCollectionMonitor } from './takers.ts';

/**
 * Decides a stack that starts empty and whose pushed values are all different, in O(n log n) for
 * any number of overlapping or indeterminate operations. Null if the operations are not of that kind, or
 * if the result depends on indeterminate pops in a way that `takers.ts` cannot decide.
 *
 * A value whose push and pop overlap can be left out: both can happen at one moment, one right after
 * the other. Any other value is *definitely present* between the end of its push and the beginning of its
 * pop, both excluded.
 *
 * Take a moment t at which no value is definitely present. Then t is not after the end of a value's
 * push, or not before the beginning of its pop, but not both. Call the values of the second kind
 * *early*. In any linearization, the operations on early values after t are pops, and those on the
 * other values before t are pushes. Let all of these happen at t, the pops first, in their order. A
 * valid order of a stack stays valid without some of its values, so the result is a linearization
 * in which the stack is empty at t. Hence
 * 1. a pop that found nothing needs such a moment between its call and its return, and
 * 2. the values between two such moments can be checked alone.
 *
 * Take the values between two neighboring moments of this kind. Let a be the first end of a push,
 * and b the last beginning of a pop. At every moment between them the stack is definitely not empty,
 * so one value lies at the bottom all the time. Its push was called no later than a, and its pop
 * returned no earlier than b. If there is no such value, there is no linearization. If there is
 * one, let it be pushed at a and popped at b. Each operation on the other values ends after a and
 * begins before b, so in a linearization of the others, all that happens before a or after b can
 * move to a or to b. So the history is linearizable exactly if it is so without that value. Without
 * it there may be new moments at which no value is definitely present.
 *
 * The idea to take out one value after the other is from Lee and Mathur, "Efficient
 * decrease-and-conquer linearizability monitoring" (2025, arXiv 2410.04581). The cuts at moments
 * without a value that is definitely present are from Abdulla et al., "Efficient linearizability
 * monitoring" (2025, arXiv 2509.17795). The proof above is our own.
 */
export function createUniqueStack(model: Model, operations: Operations): Decider | null {
  return createCollectionMonitor(model, 'stack', operations, findViolation);
}

function findViolation(stack: Collection, lifetimes: Lifetimes): number | null {
  const calls = sortCallTimes(stack.operations);
  const counts = countPresent(calls, lifetimes);
  const [wrong] = findInvalidEmpties(stack, createNextEmptyLookup(calls, counts));
  if (wrong !== undefined) return stack.operations.returns[wrong] ?? Infinity;
  return removeBottomValues(calls, counts, lifetimes);
}

/**
 * Takes out one bottom value after the other, from left to right; null if that succeeds. If no
 * value can lie at the bottom, the result is a guess: the last return among the pops of the values
 * that were pushed early enough.
 */
function removeBottomValues(
  calls: Float64Array,
  counts: Int32Array,
  lifetimes: Lifetimes,
): number | null {
  const { insertedFrom, removedFrom, removedTo } = lifetimes;
  const rows = rowsByEnd(lifetimes);
  const ends = Float64Array.from(rows, (row) => lifetimes.insertedTo[row] ?? 0);
  const byCall = sortIndexes(Float64Array.from(rows, (row) => insertedFrom[row] ?? 0));
  const cover = createCoverTree(counts);
  const latest = createRangeMax(rows.length);
  const isGone = new Uint8Array(rows.length);
  let called = 0;
  for (let first = 0; first < rows.length;) {
    if (isGone[first] === 1) {
      first++;
      continue;
    }
    const from = ends[first] ?? 0;
    const to = calls[cover.firstFree(upperBound(calls, from))] ?? Infinity;
    for (; called < rows.length && fromOf(byCall[called] ?? 0) <= from; called++) {
      const place = byCall[called] ?? 0;
      latest.set(place, removedTo[rows[place] ?? 0] ?? 0);
    }
    const bottom = latest.within(first, lowerBound(ends, to));
    const row = rows[bottom] ?? -1;
    const until = removedTo[row] ?? 0;
    if (until < to) return until;
    isGone[bottom] = 1;
    latest.clear(bottom);
    const start = ends[bottom] ?? 0;
    const end = removedFrom[row] ?? 0;
    cover.add(upperBound(calls, start), lowerBound(calls, end), -1);
  }
  return null;

  function fromOf(place: number): number {
    return insertedFrom[rows[place] ?? 0] ?? 0;
  }
}

/** The values that are definitely present at some moment, in the order of the ends of their pushes. */
function rowsByEnd({ size, insertedTo, removedFrom }: Lifetimes): Int32Array {
  return sortIndexes(insertedTo.subarray(0, size)).filter(
    (row) => (insertedTo[row] ?? 0) < (removedFrom[row] ?? 0),
  );
}
