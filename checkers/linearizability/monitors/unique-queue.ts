// cspell:words Bouajjani Henzinger Sezgin Vafeiadis
import type { Model } from '../../models/model.ts';
import type { Decider } from '../decider.ts';
import type { Operations } from '../operations.ts';
import { type Collection, buildCollection } from './collection.ts';
import { createEmptyTimeFinder } from './empty-moments.ts';
import { findFirstViolation } from './first-violation.ts';
import { sortCallTimes, upperBound } from './points.ts';
import { countPresent, createNextEmptyLookup, findInvalidEmpties } from './presence.ts';

/**
 * Decides a queue that starts empty and whose enqueued values are all different, in O(n log n) for
 * any number of overlapping or indeterminate operations. Null if the operations are not of that kind, or
 * if the history has both indeterminate dequeues and dequeues of known result that may not have
 * happened.
 *
 * Each value x has an interval E(x) for its enqueue and an interval D(x) for its dequeue. D(x) is
 * at infinity if x was not dequeued, and has no end if the dequeue indeterminate. x comes before it goes,
 * so E(x) is cut to end no later than D(x), and D(x) to begin no earlier than E(x). Then the
 * history is linearizable exactly if
 * 1. no value is dequeued twice, or without having been enqueued, or before its enqueue began;
 * 2. there are no two values of which E(a) is before E(b) and D(b) before D(a);
 * 3. every dequeue that found nothing has a moment t at which no value is definitely present: for
 *    every x, t is not after the end of E(x), or not before the beginning of D(x).
 *
 * All three are necessary. They are also sufficient. Treat a dequeue that found nothing as a value
 * with E = D = [t, t]; by rule 3, rule 2 still holds. Let a ≺ b if E(a) is before E(b) or D(a) is
 * before D(b). Suppose that ≺ has a cycle, and take a shortest one. It alternates between the two
 * reasons, so E(a) is before E(b), D(b) before D(c), and E(c) before E(d). Then E(a) is before
 * E(d), which gives a shorter cycle, or E(c) is before E(b), which rule 2 forbids. So there is no
 * cycle, and the values have an order. Enqueue them in this order, each at the latest beginning of
 * an E so far, and dequeue them in this order, each at the latest beginning of a D so far. These
 * moments lie within the intervals, and the values leave first in, first out. A dequeue that found
 * nothing happens at its t, when all values before it have left and none after it has come.
 *
 * Rule 2 is from Henzinger, Sezgin and Vafeiadis, "Aspect-oriented linearizability proofs" (2013,
 * section 4), rule 3 from Bouajjani et al., "On reducing linearizability to state reachability"
 * (2015).
 *
 * An indeterminate enqueue is known to have happened if its value was dequeued. `empty-moments.ts` explains
 * what indeterminate dequeues can have taken.
 */
export function createUniqueQueue(model: Model, operations: Operations): Decider | null {
  const queue = buildCollection(model, 'queue', operations);
  if (queue === null || (queue.takers.length > 0 && queue.hasOptional)) return null;
  let steps = 0;
  let culprit: number | null = null;
  return {
    name: 'unique-queue',
    steps: () => steps,
    stuck() {
      if (culprit === null || queue.takers.length > 0) return null;
      if (!queue.isContested) return culprit;
      // Of two dequeues of one value, the collection has kept one, so an earlier return may break a rule.
      return findFirstViolation(operations, (prefix) => findViolationTime(model, prefix));
    },
    run() {
      steps = operations.length;
      const result = checkQueue(queue);
      ({ culprit } = result);
      return result.isValid ? 'valid' : 'invalid';
    },
  };
}

function findViolationTime(model: Model, operations: Operations): number | null {
  const queue = buildCollection(model, 'queue', operations);
  const culprit = queue && checkQueue(queue).culprit;
  return culprit === null ? null : (operations.returns[culprit] ?? Infinity);
}

interface QueueResult {
  readonly isValid: boolean;
  /** The first operation whose return breaks a rule; null if it is not known. */
  readonly culprit: number | null;
}

function checkQueue(queue: Collection): QueueResult {
  const { operations, wrong, takers } = queue;
  const overtaking = findOvertaking(queue);
  const calls = sortCallTimes(operations);
  const nextEmpty =
    takers.length === 0
      ? createNextEmptyLookup(calls, countPresent(calls, queue))
      : createEmptyTimeFinder(calls, queue, { takers, takeBy: overtaking.takeBy });
  const invalidEmpties = nextEmpty === null ? [] : findInvalidEmpties(queue, nextEmpty);
  const first = [...wrong, ...invalidEmpties, ...overtaking.culprits].reduce<number | null>(
    (best, at) => (best === null || returnOf(at) < returnOf(best) ? at : best),
    null,
  );
  return { isValid: first === null && nextEmpty !== null, culprit: first };

  function returnOf(at: number): number {
    return operations.returns[at] ?? Infinity;
  }
}

interface Overtaking {
  /** For each value, the time by which a dequeue of unknown result must have taken it. */
  readonly takeBy: Float64Array;
  /** The dequeue that breaks rule 2 and returns first, if there is one. */
  readonly culprits: readonly number[];
}

/**
 * Checks rule 2. Among the values enqueued after another value, the one whose dequeue returned
 * first overtook the most values.
 */
function findOvertaking(queue: Collection): Overtaking {
  const { size, insertedTo, removedFrom, removedTo, removals, takers } = queue;
  const calls = queue.insertedFrom.subarray(0, size);
  const firstOut = new Int32Array(size + 1).fill(-1);
  const outOf = (row: number): number => (row === -1 ? Infinity : (removedTo[row] ?? Infinity));
  for (let row = size - 1; row >= 0; row--) {
    const later = firstOut[row + 1] ?? -1;
    firstOut[row] = outOf(row) < outOf(later) ? row : later;
  }
  const takeBy = new Float64Array(size).fill(Infinity);
  let culprit = -1;
  for (let row = 0; row < size; row++) {
    const overtaker = firstOut[upperBound(calls, insertedTo[row] ?? 0)] ?? -1;
    const limit = outOf(overtaker);
    if (limit >= (removedFrom[row] ?? 0)) continue;
    if (removedFrom[row] === Infinity && takers.length > 0) takeBy[row] = limit;
    else if (limit < outOf(culprit)) culprit = overtaker;
  }
  return { takeBy, culprits: culprit === -1 ? [] : [removals[culprit] ?? -1] };
}
