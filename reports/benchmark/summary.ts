/**
 * A metric over the rounds of one cell. It has their range and no confidence interval, which for a
 * few rounds would be many times as wide. Comparisons have intervals, in which drift cancels out.
 */
export interface Summary {
  readonly mean: number;
  readonly min: number;
  readonly max: number;
}

/**
 * Summarizes values with their geometric mean, or with their arithmetic mean if one is 0, as
 * comparisons do. Returns `null` for no values.
 */
export function summarizeValues(values: readonly number[]): Summary | null {
  if (values.length === 0) return null;
  const average = (all: readonly number[]): number =>
    all.reduce((sum, each) => sum + each, 0) / all.length;
  const min = Math.min(...values);
  const mean = min > 0 ? Math.exp(average(values.map(Math.log))) : average(values);
  return { mean, min, max: Math.max(...values) };
}
