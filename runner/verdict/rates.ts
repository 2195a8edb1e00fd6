// The tests that tell a failure that is gone, or has become more frequent, from chance.

import { findPartitionPoint } from '../../core/collections/binary-search.ts';
import { isObject } from '../../core/json.ts';

/** How many of several replays failed. */
export interface Recurrence {
  readonly failures: number;
  readonly times: number;
  /**
   * Set if these runs were counted because one of them failed. A rate of any size gives such a run sooner
   * or later, so it says nothing about the rate, and only the other runs do.
   */
  readonly isSelected?: true;
}

export const significance = 0.05;

export function sumRecurrences(all: readonly Recurrence[]): Recurrence {
  return {
    failures: all.reduce((sum, { failures }) => sum + failures, 0),
    times: all.reduce((sum, { times }) => sum + times, 0),
  };
}

/** Leaves out the run that was selected for failing. */
export function removeSelected({ failures, times, isSelected }: Recurrence): Recurrence {
  return isSelected === true && failures > 0
    ? { failures: failures - 1, times: times - 1 }
    : { failures, times };
}

/** Whether the counts bound the rate from below, so that a probability follows from them. */
export function hasKnownRate(counts: Recurrence): boolean {
  return removeSelected(counts).failures > 0;
}

/** Returns the probability that a bug with this rate is still there and misses that many runs. It is 1 for an unknown rate. */
export function computeMissChance(before: Recurrence, passes: number): number {
  return computePValue(removeSelected(before), passes);
}

/** Returns the share of runs below which a bug misses that many of them with more than the significance level. */
export function computeUndetectedShare(passes: number): number {
  return 1 - significance ** (1 / passes);
}

/** Whether saved data is a pair of possible counts. */
export function isRecurrence(value: unknown): value is Recurrence {
  if (!isObject(value)) return false;
  const { failures, times } = value;
  return isCount(failures) && isCount(times) && failures <= times && times <= maxTimes;
}

/** The most runs that a campaign can have. */
const maxTimes = 10_000_000;

function isCount(value: unknown): value is number {
  return Number.isInteger(value) && Number(value) >= 0;
}

/** The probability that chance alone puts no failure among the passes: Fisher's exact test, one-sided. */
export function computePValue({ failures, times }: Recurrence, passes: number): number {
  // The product is symmetric in the two counts, and a large campaign makes either of them large.
  const [fewer, more] = failures < passes ? [failures, passes] : [passes, failures];
  let chance = 1;
  for (let at = 0; at < fewer; at++) chance *= (times + passes - more - at) / (times + passes - at);
  return chance;
}

/** Returns the fewest passes that are unlikely to be chance, which is infinite without a failure. */
export function countPassesNeeded(before: Recurrence, level = significance): number {
  if (before.failures === 0) return Infinity;
  // One failure needs the most passes. The margin keeps rounding from deciding a tie.
  const maxPasses = Math.ceil(before.times / level);
  return findPartitionPoint(maxPasses, (passes) => computePValue(before, passes) > level - 1e-12);
}

/**
 * A change that leaves a bug in place may still make it rarer, so a fix needs more passes than the
 * test alone demands of a common failure. A rate that rests on one or two failures needs the most.
 */
export const minPasses = { usual: 10, ifBarelySeen: 30 };

/** A stricter level than `significance` is a further margin, as long as it is this cheap. */
const margin = { level: 0.01, maxPasses: 100 };

/** Returns the counts that decide how many runs to try. If the rate is unknown, the selected failure is the only guess. */
export function estimateRate(counts: Recurrence): Recurrence {
  return hasKnownRate(counts) ? removeSelected(counts) : counts;
}

/** Returns the number of passes that confirm the fix of a failure with this rate. */
export function countPassesToConfirm(counts: Recurrence): number {
  const before = estimateRate(counts);
  const floor = before.failures < 3 ? minPasses.ifBarelySeen : minPasses.usual;
  const withMargin = Math.min(countPassesNeeded(before, margin.level), margin.maxPasses);
  // A single run of a test is no rate, and no margin makes it one.
  return Math.max(floor, countPassesNeeded(before), before.times > 1 ? withMargin : 0);
}

/** A nightly campaign tests every known bug every night, so a false alarm must be far rarer than one in twenty. */
const riseSignificance = 0.001;
/** With many runs, a slight rise is significant too, and any edit can cause that. */
const minOddsRatio = 2;

/** Whether a failure has become clearly more frequent. */
export function hasRisen(before: Recurrence, now: Recurrence): boolean {
  const isLarge =
    now.failures * (before.times - before.failures) >=
    minOddsRatio * before.failures * (now.times - now.failures);
  return isLarge && computeRiseProbability(before, now) < riseSignificance;
}

/** Returns the fewest failures in this many runs that count as a rise, or undefined if no number does. */
export function countFailuresForRise(before: Recurrence, times: number): number | undefined {
  // The cost of each test grows with the failures, so the search begins at few.
  let limit = 1;
  while (limit < times && !hasRisen(before, { failures: limit, times })) limit *= 2;
  limit = Math.min(limit, times);
  const fewest = findPartitionPoint(
    limit + 1,
    (failures) => !hasRisen(before, { failures, times }),
  );
  return fewest > limit ? undefined : fewest;
}

/** The probability that chance alone puts at least this many of all failures into `now`: Fisher's exact test, one-sided. */
export function computeRiseProbability(before: Recurrence, now: Recurrence): number {
  const { failures, times } = sumRecurrences([before, now]);
  // The hypergeometric term of the observed count, from which each further one follows.
  let term = Math.exp(
    computeLogBinomial(now.times, now.failures) +
      computeLogBinomial(before.times, before.failures) -
      computeLogBinomial(times, failures),
  );
  let chance = 0;
  for (let count = now.failures; count <= Math.min(failures, now.times); count++) {
    chance += term;
    term *= (now.times - count) / (count + 1);
    term *= (failures - count) / (before.times - (failures - count) + 1);
  }
  return Math.min(1, chance);
}

function computeLogBinomial(all: number, chosen: number): number {
  let sum = 0;
  for (let at = 1; at <= Math.min(chosen, all - chosen); at++) sum += Math.log((all - at + 1) / at);
  return sum;
}
