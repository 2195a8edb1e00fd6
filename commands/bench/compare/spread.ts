import { computeMean, computeVariance } from './intervals.ts';

/** Fewer sessions give no usable variance estimate. */
export const minSessions = 4;

/**
 * Estimates session-to-session variation as the standard deviation of the log ratio of two
 * sessions. `within` contains the variance (of logarithms) inside each session, which is subtracted
 * so that it is not counted twice. Returns `null` for too few sessions.
 */
export function estimateRatioSpread(
  samples: readonly number[],
  within: readonly number[] = [],
): number | null {
  return estimateDifferenceSpread(samples.filter((value) => value > 0).map(Math.log), within);
}

/**
 * Like `estimateRatioSpread`, for metrics that are compared by difference, in the metric's unit.
 */
export function estimateDifferenceSpread(
  samples: readonly number[],
  within: readonly number[] = [],
): number | null {
  if (samples.length < minSessions) return null;
  const variance = computeVariance(samples);
  const withinVariance = within.length === 0 ? 0 : computeMean(within);
  // Small-sample correction: roughly the ratio of Student's t quantile to the normal quantile.
  const caution = 1 + 1.6 / (samples.length - 1);
  return caution * Math.sqrt(2 * Math.max(0, variance - withinVariance));
}
