import type { Change, ComparedMetric, MetricVerdict } from '../../../core/run/comparison.ts';
import type { Interval } from './intervals.ts';
import type { MetricSpec } from './metrics.ts';

/** The changes that do not matter, on the scale of `Interval`. */
export interface Tolerance {
  readonly low: number;
  readonly high: number;
}

/** The margin of equivalence for ratios, in percent, unless the user sets one. */
export const defaultMarginPercent = 5;
/** The margin for differences: one percentage point of errors, or one election per round. */
const differenceMargin = 1;
/** More rounds than this are not proposed. */
const maxProposedRounds = 200;

/** Returns the range within which two systems are equivalent. */
function getMarginTolerance({ effect }: MetricSpec, marginPercent: number): Tolerance {
  const margin = effect === 'ratio' ? Math.log1p(marginPercent / 100) : differenceMargin;
  return { low: -margin, high: margin };
}

/** Returns the range that a gate accepts: every change that is better than its limit. */
export function getGateTolerance({ effect, better }: MetricSpec, limit: number): Tolerance {
  const bound = effect === 'ratio' ? Math.log1p(limit / 100) : limit;
  return better === 'higher' ? { low: bound, high: Infinity } : { low: -Infinity, high: bound };
}

type Conclusion = Pick<ComparedMetric, 'change' | 'verdict' | 'outcome' | 'roundsNeeded'>;

/** Classifies an interval as different, equivalent or inconclusive. */
export function concludeMetric(
  spec: MetricSpec,
  interval: Interval | null,
  marginPercent: number,
): Conclusion {
  if (interval === null) return { change: null, verdict: 'untold', outcome: 'inconclusive' };
  const change = toChange(spec, interval);
  const verdict = chooseVerdict(spec, interval);
  if (verdict !== 'no difference shown') return { change, verdict, outcome: 'different' };
  const tolerance = getMarginTolerance(spec, marginPercent);
  if (isWithin(interval, tolerance)) return { change, verdict, outcome: 'equivalent' };
  const distance = Math.max(Math.abs(interval.estimate), measureSlack(interval, tolerance));
  return {
    change,
    verdict,
    outcome: 'inconclusive',
    roundsNeeded: countRoundsNeeded(interval, distance),
  };
}

/** Returns whether the whole interval is inside the tolerance. */
export function isWithin({ low, high }: Interval, tolerance: Tolerance): boolean {
  return low >= tolerance.low && high <= tolerance.high;
}

/** Returns the distance from the estimate to the nearest bound; it is negative outside. */
export function measureSlack({ estimate }: Interval, { low, high }: Tolerance): number {
  return Math.min(estimate - low, high - estimate);
}

/** The 80th percentile of the normal distribution. */
const powerQuantile = 0.8416;

/**
 * Estimates how many rounds would, with a power of 80 %, give an interval that excludes a value at
 * `distance` from the estimate. The new estimate has an error too, so a half-width of `distance`
 * would do that only half of the time. Returns null if no practical number would.
 */
export function countRoundsNeeded(interval: Interval, distance: number): number | null {
  if (!Number.isFinite(interval.high - interval.low)) return null;
  for (let rounds = 4; rounds <= maxProposedRounds; rounds++) {
    const reach = interval.predictHalfWidth(rounds) + powerQuantile * interval.predictError(rounds);
    if (reach < distance) return rounds;
  }
  return null;
}

function toChange({ effect }: MetricSpec, { estimate, low, high }: Interval): Change {
  if (effect === 'difference') return { kind: 'points', estimate, low, high };
  const toPercent = (logarithm: number): number => 100 * Math.expm1(logarithm);
  return {
    kind: 'percent',
    estimate: toPercent(estimate),
    low: Number.isFinite(low) ? toPercent(low) : null,
    high: Number.isFinite(toPercent(high)) ? toPercent(high) : null,
  };
}

function chooseVerdict({ better }: MetricSpec, { low, high }: Interval): MetricVerdict {
  if (low <= 0 && high >= 0) return 'no difference shown';
  return low > 0 === (better === 'higher') ? 'better' : 'worse';
}
