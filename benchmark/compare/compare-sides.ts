import type { Change, ComparedMetric, MetricVerdict } from '../../reports/comparison/comparison.ts';
import { type MetricSpec, findMetric } from './metrics.ts';
import {
  type Interval,
  type IntervalOptions,
  type MetricSamples,
  computeIntervals,
  defaultIntervalOptions,
} from './intervals.ts';
import type { Cell, Side } from './sides.ts';

/** The statistical assumptions of a comparison. */
export interface Basis {
  /** Whether round i of both sides ran back to back. */
  readonly paired: boolean;
  /**
   * Standard deviation of a metric between two identical sessions: a fraction for metrics compared
   * by ratio, and in the metric's unit for those compared by difference.
   */
  readonly betweenSessions: (figure: string, cell: Cell) => number;
  /** Description of the method and its limits, for reports. */
  readonly words: string;
}

export interface CompareSidesOptions {
  readonly basis: Basis;
  /** Metric names; see `metrics.ts`. */
  readonly metrics: readonly string[];
  readonly intervals?: IntervalOptions;
}

interface PendingRow {
  readonly row: Omit<ComparedMetric, 'change' | 'verdict'>;
  readonly spec: MetricSpec;
  readonly measured: MetricSamples;
}

/**
 * Compares each metric of each candidate with the baseline, in cells with the same key. The
 * confidence intervals are simultaneous.
 */
export function compareSides(
  [baseline, ...candidates]: readonly [Side, ...Side[]],
  { basis, metrics, intervals = defaultIntervalOptions }: CompareSidesOptions,
): readonly ComparedMetric[] {
  const found = candidates.flatMap((side) =>
    pairCells(baseline, side).flatMap(({ before, after }) =>
      metrics.flatMap((figure) => prepareRow({ before, after, figure, side }, basis)),
    ),
  );
  const computed = computeIntervals(
    found.map(({ measured }) => measured),
    intervals,
  );
  return found.map(({ row, spec }, at) => {
    const interval = computed[at] ?? null;
    return { ...row, change: changeOf(spec, interval), verdict: verdictOf(spec, interval) };
  });
}

/** Pairs the cells that both sides have, in the baseline's order. */
export function pairCells(
  baseline: Side,
  candidate: Side,
): readonly { readonly before: Cell; readonly after: Cell }[] {
  return baseline.cells.flatMap((before) => {
    const after = candidate.cells.find(({ key }) => key === before.key);
    return after === undefined ? [] : [{ before, after }];
  });
}

interface RowRequest {
  readonly before: Cell;
  readonly after: Cell;
  readonly figure: string;
  readonly side: Side;
}

/** Returns an empty array if neither side measured the metric. */
function prepareRow({ before, after, figure, side }: RowRequest, basis: Basis): PendingRow[] {
  const spec = findMetric(figure);
  if (spec === undefined) throw new Error(`expected the name of a metric, got "${figure}"`);
  const earlier = before.rounds[figure] ?? [];
  const later = after.rounds[figure] ?? [];
  if (!earlier.some(isMeasured) && !later.some(isMeasured)) return [];
  const paired = basis.paired && earlier.length === later.length;
  const kept = (rounds: readonly (number | null)[], others: readonly (number | null)[]): number[] =>
    rounds.filter(
      (value, at) => isMeasured(value) && (!paired || isMeasured(others[at])),
    ) as number[];
  const baseline = kept(earlier, later);
  const candidate = kept(later, earlier);
  const sessions = basis.betweenSessions(figure, before);
  return [
    {
      row: {
        thing: side.label,
        cell: after.name,
        figure,
        unit: spec.unit,
        better: spec.better,
        baseline: meanOf(baseline),
        candidate: meanOf(candidate),
        rounds: { baseline: baseline.length, candidate: candidate.length },
      },
      spec,
      measured: {
        baseline,
        candidate,
        paired,
        effect: spec.effect,
        beyondRounds: Math.hypot(spec.resolution, sessions),
      },
    },
  ];
}

function isMeasured(value: number | null | undefined): value is number {
  return value !== null && value !== undefined && Number.isFinite(value);
}

function meanOf(values: readonly number[]): number | null {
  if (values.length === 0) return null;
  return values.reduce((sum, each) => sum + each, 0) / values.length;
}

function changeOf({ effect }: MetricSpec, interval: Interval | null): Change | null {
  if (interval === null) return null;
  const { estimate, low, high } = interval;
  if (effect === 'difference') {
    return { kind: 'points', estimate, low: finite(low), high: finite(high) };
  }
  const percent = (logarithm: number): number => 100 * Math.expm1(logarithm);
  return {
    kind: 'percent',
    estimate: percent(estimate),
    low: low === -Infinity ? null : percent(low),
    high: finite(percent(high)),
  };
}

function finite(value: number): number | null {
  return Number.isFinite(value) ? value : null;
}

function verdictOf({ better }: MetricSpec, interval: Interval | null): MetricVerdict {
  if (interval === null) return 'untold';
  const { low, high } = interval;
  if (low <= 0 && high >= 0) return 'no difference shown';
  return low > 0 === (better === 'higher') ? 'better' : 'worse';
}
