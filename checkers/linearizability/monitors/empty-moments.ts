import type { Lifetimes } from './collection.ts';
import { sortIndexes } from '../../../core/collections/sort-indexes.ts';
import { upperBound } from './points.ts';
import { type NextEmpty, countPresent, createNextEmptyLookup } from './presence.ts';

/**
 * Returns a function that finds the first moment from a given one at which the queue can be empty
 * (Infinity if there is none). Returns null if the indeterminate dequeues cannot have taken all
 * values that must have been taken. Only the moments of calls count: if the queue can be empty at
 * some moment, it can be empty at the last call before it.
 *
 * A dequeue of unknown result is a *taker*. It may have taken one value that no other dequeue took,
 * at any time after its call. Such a value only needs a taker that was called before the deadline
 * of the value. The deadline is its `takeBy`, or an earlier moment that was chosen for an empty
 * queue and at which the value would still be there.
 *
 * By Hall's theorem there are takers for all values exactly if, for every moment s, at least as
 * many takers were called up to s as values have a deadline up to s. Of several chosen moments up
 * to s only the last one matters, because the values that are there at the earlier ones are also
 * there at the last. So each moment t can be checked alone: every value that was enqueued after t
 * takes the latest free taker that was called by its `takeBy`. (The same takers are left in
 * whatever order the values choose.) Then each value that was enqueued before t needs one of the
 * takers that are left and were called up to t.
 */
export function createEmptyTimeFinder(
  moments: Float64Array,
  lifetimes: Lifetimes,
  { takers, takeBy }: { takers: Float64Array; takeBy: Float64Array },
): NextEmpty | null {
  const removed = lifetimes.removedFrom.map((from) => (from === Infinity ? -Infinity : from));
  const counts = countPresent(moments, { ...lifetimes, removedFrom: removed });
  const open = openRows(lifetimes);
  const pool = createTakerPool(takers);
  let later = 0;
  for (let at = moments.length - 1; at >= 0; at--) {
    const moment = moments[at] ?? 0;
    pool.goBackTo(moment);
    for (; later < open.length; later++) {
      const row = open[later] ?? 0;
      if ((lifetimes.insertedTo[row] ?? 0) < moment) break;
      const limit = takeBy[row] ?? Infinity;
      if (limit !== Infinity && !pool.take(limit)) return null;
    }
    // More values were there than takers are left, so some value is still there.
    if (open.length - later > pool.left()) counts[at] = (counts[at] ?? 0) + 1;
  }
  return createNextEmptyLookup(moments, counts);
}

/** Returns the values without a known removal, most recently enqueued first. */
function openRows({ size, insertedTo, removedFrom }: Lifetimes): Int32Array {
  const byEnd = sortIndexes(insertedTo.subarray(0, size));
  return byEnd.filter((row) => removedFrom[row] === Infinity).reverse();
}

interface TakerPool {
  /** The number of unused takers that were called up to the current time. */
  left(): number;
  goBackTo(moment: number): void;
  /** Uses the latest free taker that was called up to a moment; false if there is none. */
  take(upTo: number): boolean;
}

function createTakerPool(calls: Float64Array): TakerPool {
  // A union-find structure: it leads from each taker to the latest free one up to it. Taker i is at
  // i + 1, and 0 means none.
  const latestFree = Int32Array.from({ length: calls.length + 1 }, (_, at) => at);
  let present = calls.length;
  let left = calls.length;
  return {
    left: () => left,
    goBackTo(moment) {
      for (; present > 0 && (calls[present - 1] ?? 0) > moment; present--) {
        if (latestFree[present] === present) left--;
      }
    },
    take(upTo) {
      let at = upperBound(calls, upTo);
      for (let up = latestFree[at] ?? 0; up !== at; up = latestFree[at] ?? 0) {
        latestFree[at] = latestFree[up] ?? 0;
        at = up;
      }
      if (at === 0) return false;
      latestFree[at] = at - 1;
      if (at <= present) left--;
      return true;
    },
  };
}
