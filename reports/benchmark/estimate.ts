import { findCriticalValue } from '../../core/student-t.ts';

/** A mean over rounds with its 95 % confidence interval. */
export interface Estimate {
  readonly mean: number;
  /** The bounds are `null` for fewer than three rounds. */
  readonly low: number | null;
  readonly high: number | null;
}

/**
 * Estimates the mean with a t interval (Student 1908, "The probable error of a mean"). Returns
 * `null` for no values.
 */
export function estimateMean(values: readonly number[]): Estimate | null {
  const { length } = values;
  if (length === 0) return null;
  const mean = values.reduce((sum, each) => sum + each, 0) / length;
  if (length < 3) return { mean, low: null, high: null };
  const variance = values.reduce((sum, each) => sum + (each - mean) ** 2, 0) / (length - 1);
  const half = findCriticalValue(length - 1, 0.05) * Math.sqrt(variance / length);
  return { mean, low: Math.max(0, mean - half), high: mean + half };
}

/**
 * Like `estimateMean`, for values that vary by factors, such as latencies. The interval is computed
 * on the logarithm of the mean (delta method), so it stays above 0. Returns `null` if there are no
 * values or any is not positive.
 */
export function estimateMeanOnLogScale(values: readonly number[]): Estimate | null {
  if (values.some((value) => !(value > 0))) return null;
  const estimate = estimateMean(values);
  if (estimate?.high == null) return estimate;
  const { mean, high } = estimate;
  const factor = Math.exp((high - mean) / mean);
  return { mean, low: mean / factor, high: mean * factor };
}
