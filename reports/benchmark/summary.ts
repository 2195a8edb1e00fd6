/**
 * A metric over the rounds of one cell. It has their range and no confidence interval, which for a
 * few rounds would be many times as wide. Comparisons have intervals, in which drift cancels out.
 */
export interface Summary {
  readonly mean: number;
  readonly min: number;
  readonly max: number;
}

/** Summarizes values with their arithmetic mean and their range. Returns `null` for no values. */
export function summarizeValues(values: readonly number[]): Summary | null {
  if (values.length === 0) return null;
  const mean = values.reduce((sum, each) => sum + each, 0) / values.length;
  return { mean, min: Math.min(...values), max: Math.max(...values) };
}
