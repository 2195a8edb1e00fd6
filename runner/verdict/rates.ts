// The test with which replay and shrinking tell a failure that is gone from one that was only missed.

import { findPartitionPoint } from '../../core/collections/binary-search.ts';

/** How many of several replays failed. */
export interface Recurrence {
  readonly failures: number;
  readonly times: number;
}

const significance = 0.05;

/** The probability that chance alone puts no failure among the passes: Fisher's exact test, one-sided. */
export function computePValue({ failures, times }: Recurrence, passes: number): number {
  let chance = 1;
  for (let run = 1; run <= passes; run++) chance *= (times - failures + run) / (times + run);
  return chance;
}

/** Returns the fewest passes that are unlikely to be chance, which is infinite without a failure. */
export function countPassesNeeded(before: Recurrence): number {
  if (before.failures === 0) return Infinity;
  // One failure needs the most passes. The margin keeps rounding from deciding a tie.
  const maxPasses = Math.ceil(before.times / significance);
  return findPartitionPoint(
    maxPasses,
    (passes) => computePValue(before, passes) > significance - 1e-12,
  );
}
