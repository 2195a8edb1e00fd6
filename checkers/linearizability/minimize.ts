import type { Model } from '../models/model.ts';
import { createDecider } from './algorithm.ts';
import { sortByReturn } from './monitors/sweep.ts';
import { type Operations, markPendingAfter, findIndexes } from './operations.ts';
import { type Partition, filterPartition } from './partition.ts';
import { createPorcupine } from './porcupine/porcupine.ts';
import { type RemovableUnits, findRemovableUnits } from './removable.ts';
import { type SmallSearchResult, searchSmallHistory } from './small-search.ts';

/** Step budget for minimizing one partition. */
const totalSteps = 800_000;
/** Step budget for checking a history that has only been truncated. */
const stepsPerPrefix = totalSteps / 4;
/** Minimum step budget for checking one smaller candidate. */
const minStepsPerAttempt = 5_000;
const attemptBudgetFactor = 2;

/** The number of sets that `removeUnits` remembers. */
const maxNeededSets = 16;

/** Whether a candidate is known to be non-linearizable. Null once all steps have been used. */
type FailureTest = (part: Partition) => boolean | null;

/**
 * Shrinks a non-linearizable sub-history by removing operations while it stays non-linearizable, and
 * stops early if one check is very expensive. It makes only removals that preserve
 * linearizability (see `cutAt`, `Model.tokens` and `Model.readOnly`), so the result proves the
 * original invalid.
 *
 * The history before the last return is usually linearizable (see `Decider.stuck`), and then so is
 * every candidate without that operation. Such candidates are not checked. If an earlier violation
 * remains in the end, the history is truncated there and shrunk again.
 */
export function minimize(model: Model, failed: Partition, stuck: number | null): Partition {
  const budget: StepBudget = { left: totalSteps };
  const prefixFails: FailureTest = (part) =>
    decideWithin(budget, model, part, stepsPerPrefix).valid === 'invalid';
  const cut = stuck === null ? findShortestPrefix(failed, prefixFails) : cutAt(failed, stuck);
  const fails = createFailureTest(budget, model, cut);
  for (let part = cut; ;) {
    const small = withoutReads(model, withoutTokens(model, part, fails), fails);
    const previous = sortByReturn(small.operations).at(-2);
    if (previous === undefined || small.operations.length === part.operations.length) return small;
    const earlier = cutAt(small, previous);
    if (fails(earlier) !== true) return small;
    part = findShortestPrefix(earlier, fails);
  }
}

interface StepBudget {
  left: number;
}

/**
 * A candidate may take a few times as many steps as `original`. Most take far fewer, so `original` is
 * checked only when one exceeds the minimum. If that check is too expensive, shrinking ends.
 */
function createFailureTest(budget: StepBudget, model: Model, original: Partition): FailureTest {
  let maxSteps: number | undefined;
  return (part) => {
    if (budget.left <= 0) return null;
    const { valid } = decideWithin(budget, model, part, maxSteps ?? minStepsPerAttempt);
    if (valid !== null || maxSteps !== undefined) return valid === 'invalid';
    const measured = decideWithin(budget, model, original, stepsPerPrefix);
    if (measured.valid !== 'invalid') budget.left = 0;
    maxSteps = Math.max(minStepsPerAttempt, attemptBudgetFactor * measured.steps);
    if (maxSteps === minStepsPerAttempt) return false;
    return decideWithin(budget, model, part, maxSteps).valid === 'invalid';
  };
}

function decideWithin(
  budget: StepBudget,
  model: Model,
  { operations }: Partition,
  maxSteps: number,
): SmallSearchResult {
  if (budget.left <= 0) return { valid: null, steps: 0 };
  const { valid, steps } = decideCandidate(model, operations, maxSteps);
  // Setting up a search costs about one step for each operation.
  const cost = steps + operations.length;
  budget.left -= cost;
  return { valid, steps: cost };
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

/** The number of returns in the first prefix that is tried. */
const firstPrefixLength = 16;

/** Finds the shortest failing prefix by exponential search, because short ones are cheap to check. */
function findShortestPrefix(part: Partition, fails: FailureTest): Partition {
  const byReturn = sortByReturn(part.operations);
  let low = 0;
  for (let high = byReturn.length - 1; low < high;) {
    const middle = Math.min((low + high) >> 1, 2 * low + firstPrefixLength);
    if (fails(cutAt(part, byReturn[middle] ?? 0)) === true) high = middle;
    else low = middle + 1;
  }
  const shortest = cutAt(part, byReturn[low] ?? 0);
  return fails(shortest) === true ? shortest : part;
}

/** Removes all operations on some values, or on other units that the model declares independent. */
function withoutTokens(model: Model, part: Partition, fails: FailureTest): Partition {
  const removable = findRemovableUnits(model, part);
  return removable.units < 2 ? part : removeUnits(part, removable, fails);
}

function withoutReads(model: Model, part: Partition, fails: FailureTest): Partition {
  const { operations } = part;
  const last = findLastReturned(operations);
  const reads = findIndexes(
    operations,
    (at) => at !== last && model.readOnly?.(operations.operation(at)) === true,
  );
  const eachAlone: RemovableUnits = {
    units: reads.length,
    operationsOf: (units) => units.map((unit) => reads[unit] ?? 0),
  };
  return removeUnits(part, eachAlone, fails);
}

/**
 * Removes as many units as possible: first all at once, then halves, and so on down to single ones
 * (after Zeller and Hildebrandt, "Simplifying and isolating failure-inducing input", 2002). It keeps
 * the operation that returns last.
 */
function removeUnits(part: Partition, removable: RemovableUnits, fails: FailureTest): Partition {
  const gone = new Uint8Array(part.operations.length);
  const isGone = (at: number): boolean => gone[at] === 1;
  const listRemaining = (): Partition => filterPartition(part, (at) => gone[at] === 0);
  /** Sets of operations that could not be removed. No candidate that lacks a whole set can fail. */
  const needed = [[findLastReturned(part.operations)]];
  let left = Array.from({ length: removable.units }, (_, unit) => unit);
  for (let size = left.length; size >= 1; size = size === 1 ? 0 : Math.ceil(size / 2)) {
    for (let from = 0; from < left.length;) {
      const chunk = removable.operationsOf(left.slice(from, from + size));
      const going = chunk.filter((at) => gone[at] === 0);
      for (const at of going) gone[at] = 1;
      const isNeeded = needed.some((set) => set.every(isGone));
      const isRemovable = going.length === 0 || (!isNeeded && fails(listRemaining()));
      if (isRemovable === true) {
        left = left.toSpliced(from, size);
        continue;
      }
      for (const at of going) gone[at] = 0;
      if (isRemovable === null) return listRemaining();
      if (!isNeeded && needed.length < maxNeededSets) needed.push(going);
      from += size;
    }
  }
  return listRemaining();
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
    return { placed: [], stuck: [findLastReturned(part.operations)], isKnown: false };
  }
  const inOrder = new Set(placed);
  return { placed, stuck: returned.filter((at) => !inOrder.has(at)), isKnown: true };
}

/** Returns -1 if no operation returned. */
function findLastReturned({ length, returns }: Operations): number {
  let last = -1;
  for (let at = 0; at < length; at++) {
    const returnedAt = returns[at] as number;
    if (returnedAt !== Infinity && (last < 0 || returnedAt > (returns[last] as number))) last = at;
  }
  return last;
}

function listCompleted({ operations }: Partition): number[] {
  return findIndexes(operations, (at) => operations.returns[at] !== Infinity);
}
