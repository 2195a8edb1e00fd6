/**
 * A metric over the rounds of one cell. It has their range and no confidence interval, which for a
 * few rounds would be many times as wide. Comparisons have intervals, in which drift cancels out.
 */
export interface Summary {
  /** See `averageRounds`. */
  readonly mean: number;
  readonly min: number;
  readonly max: number;
  /** Present if the metric is a latency that fell among the timeouts in some round. */
  readonly isLowerBound?: true;
}

export type Statistic = 'mean' | 'min' | 'max';

/** Summarizes a metric over the rounds that have a value. Returns `null` if none has. */
export function summarizeRounds<Round>(
  rounds: readonly Round[],
  pick: (round: Round) => number | null | undefined,
): Summary | null {
  const values = rounds.flatMap((round) => pick(round) ?? []);
  if (values.length === 0) return null;
  return { mean: averageRounds(values), min: Math.min(...values), max: Math.max(...values) };
}

/**
 * Returns the geometric mean, as comparisons do, so that the ratio of two figures is the one in the
 * headline. If a value is zero, neither has logarithms, and both use the arithmetic mean.
 */
export function averageRounds(values: readonly number[]): number {
  const sum = (all: readonly number[]): number => all.reduce((total, each) => total + each, 0);
  const [first = Number.NaN] = values;
  if (values.some((each) => each <= 0)) return sum(values) / values.length;
  // Relative to the first value, equal ones give exactly that value.
  return first * Math.exp(sum(values.map((each) => Math.log(each / first))) / values.length);
}
