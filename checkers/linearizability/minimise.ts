import type { Model } from '../models/model.ts';
import { createDecider } from './algorithm.ts';
import { type Operations, markPendingAfter, findIndexes } from './operations.ts';
import { type Partition, filterPartition } from './partition.ts';
import { createPorcupine } from './porcupine/porcupine.ts';
import { type RemovableUnits, findRemovableUnits } from './removable.ts';
import { type SmallSearchResult, searchSmallHistory } from './small-search.ts';

/** Step budget for minimising one partition. The first attempt may use a quarter of it. */
const totalSteps = 800_000;
/** Minimum step budget for checking one smaller candidate. */
const minStepsPerAttempt = 5_000;
const attemptBudgetFactor = 2;

/**
 * Shrinks a non-linearizable sub-history by removing operations while it stays non-linearizable, or
 * only truncates it if one check is very expensive. It makes only removals that preserve
 * linearizability (see `cutAt`, `Model.tokens` and `Model.readOnly`), so the result proves the
 * original invalid.
 */
export function minimise(model: Model, failed: Partition, stuck: number | null): Partition {
  let stepsLeft = totalSteps;
  let stepsPerAttempt = totalSteps / 4;
  const fails = (part: Partition): boolean => {
    if (stepsLeft <= 0) return false;
    const { valid, steps } = decideCandidate(model, part.operations, stepsPerAttempt);
    // Setting up a search costs about one step for each operation.
    stepsLeft -= steps + part.operations.length;
    return valid === 'invalid';
  };
  const cut = stuck === null ? findShortestPrefix(failed, fails) : cutAt(failed, stuck);
  const before = stepsLeft;
  if (!fails(cut)) return cut;
  stepsPerAttempt = Math.max(minStepsPerAttempt, attemptBudgetFactor * (before - stepsLeft));
  const small = withoutReads(model, withoutTokens(model, cut, fails), fails);
  return small.operations.length === cut.operations.length ? cut : findShortestPrefix(small, fails);
}

function decideCandidate(
  model: Model,
  operations: Operations,
  maxSteps: number,
): SmallSearchResult {
  const small = searchSmallHistory(model, operations);
  if (small.valid !== null) return small;
  const decider = createDecider(model, operations, 'auto');
  return { valid: decider.run(maxSteps), steps: decider.steps() };
}

/**
 * Truncates the history at an operation's return. Later calls are removed. Operations that returned
 * later become pending: they take effect with their known result or not at all. A prefix of a
 * linearizable history is linearizable.
 */
export function cutAt(part: Partition, last: number): Partition {
  const end = part.operations.returns[last] ?? Infinity;
  const before = filterPartition(part, (at) => (part.operations.calls[at] ?? 0) <= end);
  return { ...before, operations: markPendingAfter(before.operations, end) };
}

/** Finds the shortest failing prefix by binary search. */
function findShortestPrefix(part: Partition, fails: (part: Partition) => boolean): Partition {
  const byReturn = listCompleted(part).sort((one, other) => returnOf(one) - returnOf(other));
  let low = 0;
  for (let high = byReturn.length - 1; low < high;) {
    const middle = (low + high) >> 1;
    if (fails(cutAt(part, byReturn[middle] ?? 0))) high = middle;
    else low = middle + 1;
  }
  const shortest = cutAt(part, byReturn[low] ?? 0);
  return fails(shortest) ? shortest : part;

  function returnOf(at: number): number {
    return part.operations.returns[at] ?? 0;
  }
}

/** Removes all operations on some values, or on other units that the model declares independent. */
function withoutTokens(
  model: Model,
  part: Partition,
  fails: (part: Partition) => boolean,
): Partition {
  const removable = findRemovableUnits(model, part);
  return removable.units < 2 ? part : removeUnits(part, removable, fails);
}

function withoutReads(
  model: Model,
  part: Partition,
  fails: (part: Partition) => boolean,
): Partition {
  const { operations } = part;
  const reads = findIndexes(
    operations,
    (at) => model.readOnly?.(operations.operation(at)) === true,
  );
  const eachAlone: RemovableUnits = {
    units: reads.length,
    operationsOf: (units) => units.map((unit) => reads[unit] ?? 0),
  };
  return removeUnits(part, eachAlone, fails);
}

/**
 * Removes as many units as possible: first all at once, then halves, and so on down to single ones
 * (after Zeller and Hildebrandt, "Simplifying and isolating failure-inducing input", 2002).
 */
function removeUnits(
  part: Partition,
  removable: RemovableUnits,
  fails: (part: Partition) => boolean,
): Partition {
  const gone = new Uint8Array(part.operations.length);
  let left = Array.from({ length: removable.units }, (_, unit) => unit);
  for (let size = left.length; size >= 1; size = size === 1 ? 0 : Math.ceil(size / 2)) {
    for (let from = 0; from < left.length;) {
      const chunk = removable.operationsOf(left.slice(from, from + size));
      const going = chunk.filter((at) => gone[at] === 0);
      for (const at of going) gone[at] = 1;
      if (going.length === 0 || fails(filterPartition(part, (at) => gone[at] === 0))) {
        left = left.toSpliced(from, size);
      } else {
        for (const at of going) gone[at] = 0;
        from += size;
      }
    }
  }
  return filterPartition(part, (at) => gone[at] === 0);
}

/**
 * The longest linearizable prefix found in a failed partition, and the operations that cannot be
 * linearized.
 */
export interface LongestPrefix {
  readonly placed: readonly number[];
  readonly stuck: readonly number[];
  /** Whether the search finished. If not, `placed` is empty. */
  readonly isKnown: boolean;
}

/** Steps between two checks of the longest order. */
const stepsPerSlice = 1_000;

/**
 * Finds the longest linearizable order of a sub-history truncated by `cutAt`, and the completed
 * operations left out of it, by running Porcupine's algorithm until all but the last to return are
 * linearized. If that exceeds `maxSteps`, the result has no order.
 */
export function findLongestPrefix(model: Model, part: Partition, maxSteps: number): LongestPrefix {
  const returned = listCompleted(part);
  let placed: readonly number[] = [];
  let passed = -1;
  const search = createPorcupine(model, part.operations, (deadEnd) => {
    const { returnsPassed } = deadEnd;
    if (returnsPassed < passed) return;
    if (returnsPassed === passed && deadEnd.placed.length <= placed.length) return;
    passed = returnsPassed;
    placed = [...deadEnd.placed];
  });
  let answer: ReturnType<typeof search.run> = null;
  while (answer === null && search.steps() < maxSteps && passed < returned.length - 1) {
    answer = search.run(Math.min(maxSteps, search.steps() + stepsPerSlice));
  }
  if (answer === null && passed < returned.length - 1) {
    return { placed: [], stuck: findLastReturned(part, returned), isKnown: false };
  }
  const inOrder = new Set(placed);
  return { placed, stuck: returned.filter((at) => !inOrder.has(at)), isKnown: true };
}

function findLastReturned({ operations }: Partition, returned: readonly number[]): number[] {
  const returnOf = (at: number): number => operations.returns[at] ?? 0;
  const [first, ...others] = returned;
  if (first === undefined) return [];
  return [others.reduce((last, at) => (returnOf(at) > returnOf(last) ? at : last), first)];
}

function listCompleted({ operations }: Partition): number[] {
  return findIndexes(operations, (at) => operations.returns[at] !== Infinity);
}
