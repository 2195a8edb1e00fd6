// cspell:words Mathur
import type { Model } from '../../models/model.ts';
import { viewAs } from '../../models/view-as.ts';
import type { Decider } from '../decider.ts';
import type { Operations } from '../operations.ts';
import type { Collection, Lifetimes } from './collection.ts';
import { sortIndexes } from '../../../core/collections/sort-indexes.ts';
import { sortCallTimes, upperBound, lowerBound } from './points.ts';
import { countPresent, createNextEmptyLookup, findInvalidEmpties } from './presence.ts';
import { createCollectionMonitor } from './takers.ts';

/**
 * Decides a queue of numbers that are all different and of which the smallest leaves first, in O(n
 * log n) for any number of overlapping or indeterminate operations. Null if the operations are not of
 * that kind, or if the result depends on indeterminate dequeues in a way that `takers.ts`
 * cannot decide.
 *
 * As in `unique-stack.ts`, a number is *definitely present* between the end of its enqueue and the
 * beginning of its dequeue, both excluded. If a history is linearizable, it has a linearization in
 * which the queue is empty at every moment when no number is definitely present. (Numbers that can
 * have left by such a moment leave at that moment at the latest, and numbers that can come after it
 * come then at the earliest. A number for which both is possible comes and goes at that moment.)
 *
 * Take the greatest number, m. It does not affect how the others leave. It can leave only when no
 * other number is there. So it needs a moment between the call and the return of its dequeue, and
 * not before the call of its enqueue, at which no other number is definitely present. Take a
 * linearization of the others, and let t be the first such moment: all others can be gone at t, m
 * leaves at t, and it comes as late before t as its enqueue allows. A removal that found nothing
 * keeps its moment: m is not definitely present at that moment, so it is not after the end of m's
 * enqueue, or not before t. So the history is linearizable exactly if
 * - each number that was dequeued has a moment to leave at which no smaller number is definitely
 *   there, and
 * - each dequeue that found nothing has a moment at which no number is definitely present.
 *
 * A dequeue that may not have happened needs no such moment. If there is none, a smaller number
 * stays forever and hides the greater ones. The idea to take out one value after the other is from
 * Lee and Mathur, "Efficient decrease-and-conquer linearizability monitoring" (2025, arXiv
 * 2410.04581).
 */
export function createUniquePriorityQueue(model: Model, operations: Operations): Decider | null {
  const object = 'priority-queue';
  for (let at = 0; at < operations.length; at++) {
    const view = viewAs(model, object, operations.operation(at));
    if (view?.kind === 'insert' && typeof view.value !== 'number') return null;
  }
  return createCollectionMonitor(model, object, operations, (queue, lifetimes) =>
    findViolation(queue, lifetimes, sortByPriority(model, queue)),
  );
}

/** The rows in the order of their numbers, the smallest first. */
function sortByPriority(model: Model, { size, insertions, operations }: Collection): Int32Array {
  const priorities = new Float64Array(size);
  for (let row = 0; row < size; row++) {
    const operation = operations.operation(insertions[row] ?? 0);
    const view = viewAs(model, 'priority-queue', operation);
    priorities[row] = view?.kind === 'insert' ? Number(view.value) : 0;
  }
  return sortIndexes(priorities);
}

function findViolation(queue: Collection, lifetimes: Lifetimes, order: Int32Array): number | null {
  const { insertedTo, removedFrom, removedTo } = lifetimes;
  const calls = sortCallTimes(queue.operations);
  const free = createFreePoints(calls.length);
  for (const row of order) {
    const from = removedFrom[row] ?? 0;
    const until = removedTo[row] ?? 0;
    if (until !== Infinity) {
      const moment = calls[free.next(lowerBound(calls, from))] ?? Infinity;
      if (moment > until) return until;
    }
    free.cover(upperBound(calls, insertedTo[row] ?? 0), lowerBound(calls, from));
  }
  const [wrong] = findInvalidEmpties(
    queue,
    createNextEmptyLookup(calls, countPresent(calls, lifetimes)),
  );
  return wrong === undefined ? null : (queue.operations.returns[wrong] ?? Infinity);
}

interface FreePoints {
  /** The first point from there on that is not covered. */
  next(from: number): number;
  cover(first: number, end: number): void;
}

/**
 * Creates a union-find structure with path compression: each point links to a later one, with no
 * free point in between.
 */
function createFreePoints(count: number): FreePoints {
  const onward = Uint32Array.from({ length: count + 1 }, (_, at) => at);
  const next = (from: number): number => {
    let at = from;
    for (let to = onward[at] ?? at; to !== at; to = onward[at] ?? at) {
      const beyond = onward[to] ?? to;
      onward[at] = beyond;
      at = beyond;
    }
    return at;
  };
  return {
    next,
    cover(first, end) {
      for (let at = next(first); at < end; at = next(at)) onward[at] = at + 1;
    },
  };
}
