import { findCriticalValue } from '../../core/student-t.ts';

/** A mean over rounds with its 95 % confidence interval. */
export interface Estimate {
  readonly mean: number;
  /** The bounds are `null` for fewer than three rounds. */
  readonly low: number | null;
  readonly high: number | null;
  /** The extremes of the rounds. */
  readonly min: number;
  readonly max: number;
}

/**
 * Estimates the mean with a t interval (Student 1908, "The probable error of a mean"). Returns
 * `null` for no values.
 */
export function estimateMean(values: readonly number[]): Estimate | null {
  const { length } = values;
  if (length === 0) return null;
  const mean = values.reduce((sum, each) => sum + each, 0) / length;
  const extremes = { min: Math.min(...values), max: Math.max(...values) };
  if (length < 3) return { mean, low: null, high: null, ...extremes };
  const variance = values.reduce((sum, each) => sum + (each - mean) ** 2, 0) / (length - 1);
  const half = findCriticalValue(length - 1, 0.05) * Math.sqrt(variance / length);
  return { mean, low: mean - half, high: mean + half, ...extremes };
}

/**
 * Estimates the geometric mean, which comparisons use too. If a value is 0, it falls back to the
 * arithmetic mean, as they do.
 */
export function estimateGeometricMean(values: readonly number[]): Estimate | null {
  const plain = estimateMean(values);
  if (plain === null) return null;
  if (plain.min <= 0) return { ...plain, low: plain.low === null ? null : Math.max(0, plain.low) };
  const { mean, low, high } = estimateMean(values.map(Math.log)) ?? plain;
  return {
    ...plain,
    mean: Math.exp(mean),
    low: low === null ? null : Math.exp(low),
    high: high === null ? null : Math.exp(high),
  };
}
