import { findCriticalValue } from '../../../core/math/student-t.ts';

/** One metric of one cell, measured in several rounds of a baseline and a candidate. */
export interface MetricSamples {
  readonly baseline: readonly number[];
  readonly candidate: readonly number[];
  /** Whether round i of both sides ran back to back, so that drift affects both. */
  readonly paired: boolean;
  /**
   * `ratio` compares geometric means. `ratio of means` compares arithmetic means, for rounds that
   * are parts of one measurement. `difference` is in the metric's unit.
   */
  readonly effect: 'ratio' | 'ratio of means' | 'difference';
  /**
   * Standard deviation of the effect that is not visible in the rounds: measurement resolution and
   * session-to-session variation. For a ratio it is a fraction.
   */
  readonly beyondRounds: number;
  /** Ratios with the same pool are expected to be about equally noisy. */
  readonly pool?: string;
}

/** A confidence interval: natural logarithms for a ratio, the metric's unit for a difference. */
export interface Interval {
  readonly estimate: number;
  readonly low: number;
  readonly high: number;
  /** Predicts the half-width of the interval for another number of rounds. */
  readonly predictHalfWidth: (rounds: number) => number;
  /** Predicts the standard error of the estimate for another number of rounds. */
  readonly predictError: (rounds: number) => number;
}

/** Fewer rounds give no usable variance estimate. */
export const minRounds = 3;

/**
 * The most degrees of freedom that a cell takes from the others in its pool. Cells are not equally
 * noisy, so more would make the intervals of the noisiest one too narrow.
 */
const maxBorrowedDegrees = 6;

/**
 * With three paired rounds, a cell's own interval is so wide that it prevents about half of the
 * pooled test's false alarms. That test may therefore use this multiple of its level if all cells
 * change in the same direction, as four identical cells do in only one benchmark of eight. The
 * simulations of commands/bench/compare/README.md verify it.
 */
const threeRoundAllowance = 2.5;

/**
 * Ratios that share their baseline's rounds have correlated variances, so their pool says less than
 * its size suggests. They get no allowance, and the test of each one's own rounds runs at this
 * fraction of its level. The same simulations verify it.
 */
const sharedBaselineLevel = 0.6;

/**
 * Computes t intervals that all contain their true values with probability `1 - alpha`
 * (Bonferroni). A few rounds say little about a cell's variance, so it is combined with that of the
 * other cells in its pool, as in the moderated t-test (Smyth 2004), but never lowered. A cell may
 * be noisier than its pool, so no interval is narrower than the cell's own, uncorrected one. An entry
 * is `null` if it has too few rounds, or a ratio with a mean that is not positive.
 */
export function computeIntervals(
  measured: readonly MetricSamples[],
  alpha: number,
  { sharesBaseline = false } = {},
): readonly (Interval | null)[] {
  const effects = measured.map(estimateEffect);
  const usable = effects.filter((each) => each !== null);
  const pools = Map.groupBy(usable, ({ pool }) => pool);
  return effects.map((effect) => {
    if (effect === null) return null;
    const pool = effect.pool === undefined ? [] : (pools.get(effect.pool) ?? []);
    const others = pool.filter((each) => each !== effect);
    return buildInterval(effect, others, { alpha, comparisons: usable.length, sharesBaseline });
  });
}

interface Effect {
  readonly estimate: number;
  /** The variance of the estimate is `variance / rounds`. */
  readonly variance: number;
  /** The harmonic mean of the rounds of both sides. */
  readonly rounds: number;
  readonly degrees: number;
  readonly beyondRounds: number;
  readonly pool: string | undefined;
}

function estimateEffect(samples: MetricSamples): Effect | null {
  const { paired, effect, beyondRounds } = samples;
  const counts = [samples.baseline.length, samples.candidate.length] as const;
  if (paired && counts[0] !== counts[1]) {
    throw new Error(`expected as many rounds of both in pairs, got ${counts.join(' and ')}`);
  }
  if (Math.min(...counts) < minRounds) return null;
  const scaled = toScale(samples);
  if (scaled === null) return null;
  const [baseline, candidate] = scaled;
  const common = {
    estimate: computeMean(candidate) - computeMean(baseline),
    rounds: 2 / (1 / counts[0] + 1 / counts[1]),
    beyondRounds,
    pool: effect === 'difference' ? undefined : samples.pool,
  };
  if (paired) {
    const differences = candidate.map((value, at) => value - (baseline[at] ?? 0));
    return { ...common, variance: computeVariance(differences), degrees: counts[0] - 1 };
  }
  const before = computeVariance(baseline) / counts[0];
  const after = computeVariance(candidate) / counts[1];
  const total = before + after;
  // Welch–Satterthwaite.
  const degrees = total ** 2 / (before ** 2 / (counts[0] - 1) + after ** 2 / (counts[1] - 1));
  return { ...common, variance: total * common.rounds, degrees: total > 0 ? degrees : 1 };
}

type BothSides = readonly [baseline: readonly number[], candidate: readonly number[]];

/** Returns whether the effect is a ratio of geometric means, which needs positive values. */
export function usesLogarithms({
  baseline,
  candidate,
  effect,
}: Pick<MetricSamples, 'baseline' | 'candidate' | 'effect'>): boolean {
  return effect === 'ratio' && [...baseline, ...candidate].every((value) => value > 0);
}

/** Transforms the values so that the effect is the difference of their means. */
function toScale({ baseline, candidate, effect }: MetricSamples): BothSides | null {
  if (effect === 'difference') return [baseline, candidate];
  if (usesLogarithms({ baseline, candidate, effect })) {
    return [baseline.map(Math.log), candidate.map(Math.log)];
  }
  if (!(computeMean(baseline) > 0 && computeMean(candidate) > 0)) return null;
  return [linearizeLog(baseline), linearizeLog(candidate)];
}

/** Replaces the logarithm by its tangent at the mean (the delta method), which allows zeros. */
function linearizeLog(values: readonly number[]): number[] {
  const mean = computeMean(values);
  return values.map((value) => Math.log(mean) + value / mean - 1);
}

/** Intervals that hold together. */
interface Family {
  readonly alpha: number;
  readonly comparisons: number;
  readonly sharesBaseline: boolean;
}

function buildInterval(
  effect: Effect,
  others: readonly Effect[],
  { alpha, comparisons, sharesBaseline }: Family,
): Interval {
  const { estimate, rounds, degrees, beyondRounds } = effect;
  const otherDegrees = sum(others.map((each) => each.degrees));
  const borrowed = Math.min(maxBorrowedDegrees, otherDegrees);
  const otherVariance =
    borrowed === 0 ? 0 : sum(others.map((each) => each.variance * each.degrees)) / otherDegrees;
  const moderated = (degrees * effect.variance + borrowed * otherVariance) / (degrees + borrowed);
  const variance = Math.max(effect.variance, moderated);
  const isUnanimous = others.every((each) => each.estimate * estimate > 0);
  const ownAlpha = sharesBaseline && comparisons > 1 ? alpha * sharedBaselineLevel : alpha;
  const predictHalfWidth = (count: number): number => {
    const ownDegrees = (degrees * (count - 1)) / (rounds - 1);
    const hasAllowance =
      !sharesBaseline &&
      isUnanimous &&
      ownDegrees <= minRounds - 1 &&
      borrowed === maxBorrowedDegrees;
    const pooledAlpha = (alpha / comparisons) * (hasAllowance ? threeRoundAllowance : 1);
    const withinRounds = Math.max(
      findCriticalValue(ownDegrees + borrowed, pooledAlpha) * Math.sqrt(variance / count),
      findCriticalValue(ownDegrees, ownAlpha) * Math.sqrt(effect.variance / count),
    );
    // Each source of error has its own critical value (Banerjee 1961).
    return Math.hypot(
      withinRounds,
      findCriticalValue(Infinity, alpha / comparisons) * beyondRounds,
    );
  };
  const halfWidth = predictHalfWidth(rounds);
  const predictError = (count: number): number =>
    Math.hypot(Math.sqrt(variance / count), beyondRounds);
  return {
    estimate,
    low: estimate - halfWidth,
    high: estimate + halfWidth,
    predictHalfWidth,
    predictError,
  };
}

function sum(values: readonly number[]): number {
  return values.reduce((total, each) => total + each, 0);
}

/** Returns the arithmetic mean, or NaN for no values. */
export function computeMean(values: readonly number[]): number {
  return sum(values) / values.length;
}

/** Returns the sample variance. */
export function computeVariance(values: readonly number[]): number {
  const mean = computeMean(values);
  return sum(values.map((value) => (value - mean) ** 2)) / (values.length - 1);
}
