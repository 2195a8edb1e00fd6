import type { ComparedMetric } from '../../../core/run/comparison.ts';
import { plural } from '../../../reports/format.ts';
import {
  type Interval,
  type MetricSamples,
  computeIntervals,
  computeMean,
  minRounds,
  usesLogarithms,
} from './intervals.ts';
import { type MetricSpec, findMetric, isRatio } from './metrics.ts';
import { concludeMetric } from './outcome.ts';
import type { Cell, Side } from './sides.ts';

/** The statistical assumptions of a comparison. */
export interface Basis {
  /** Whether round i of both sides ran back to back. */
  readonly paired: boolean;
  /** Whether the rounds are time blocks of one run, whose total is what matters. */
  readonly hasBlocks?: boolean;
  /**
   * Standard deviation of a metric between two identical sessions: a fraction for metrics compared
   * by ratio, and in the metric's unit for those compared by difference.
   */
  readonly betweenSessions: (figure: string, cell: Cell) => number;
  /** Description of the method and its limits, for reports. */
  readonly description: string;
}

export interface CompareSidesOptions {
  readonly basis: Basis;
  /** Metric names; see `metrics.ts`. */
  readonly metrics: readonly string[];
  /** The metrics that a gate or the headline uses. */
  readonly primary: readonly string[];
  /** Whether a gate judges a speed, and so needs the server's CPU time where the generator was the limit. */
  readonly gatesSpeed?: boolean;
  /** The probability of a false alarm in any primary row. */
  readonly alpha: number;
  readonly marginPercent: number;
}

/** A row of the comparison, with the interval that it was derived from. */
export interface AnalyzedMetric {
  readonly row: ComparedMetric;
  readonly interval: Interval | null;
  /** Whether only the load generator limited the cell, and did so for the candidate, which thus kept up with it. */
  readonly hasKeptUp: boolean;
}

interface PendingRow extends Pick<AnalyzedMetric, 'hasKeptUp'> {
  readonly row: Omit<ComparedMetric, 'change' | 'verdict' | 'outcome' | 'isPrimary'>;
  readonly spec: MetricSpec;
  readonly measured: MetricSamples;
}

/**
 * Compares each metric of each candidate with the baseline, in cells with the same key. The
 * intervals of all primary metrics are simultaneous, and so are those of each other metric.
 */
export function compareSides(
  [baseline, ...candidates]: readonly [Side, ...Side[]],
  { basis, metrics, primary, gatesSpeed = false, alpha, marginPercent }: CompareSidesOptions,
): readonly AnalyzedMetric[] {
  const pending = candidates.flatMap((side) =>
    pairCells(baseline, side).flatMap(({ before, after }) =>
      metrics.flatMap((figure) => prepareRow({ before, after, figure, side }, basis)),
    ),
  );
  const isPrimary = ({ row, hasKeptUp }: PendingRow): boolean =>
    primary.includes(row.figure) || (gatesSpeed && hasKeptUp && row.figure === 'serverCpu');
  const families = Map.groupBy(pending, (each) => (isPrimary(each) ? null : each.row.figure));
  const intervals = new Map(
    [...families.values()].flatMap((family) => {
      const computed = computeIntervals(
        family.map(({ measured }) => measured),
        alpha,
      );
      return family.map((each, at) => [each, computed[at] ?? null] as const);
    }),
  );
  return pending.map((each) => {
    const interval = openAtTimeouts(intervals.get(each) ?? null, each.row);
    const conclusion = concludeMetric(each.spec, interval, marginPercent);
    const row = { ...each.row, ...conclusion, isPrimary: isPrimary(each) };
    return { row, interval, hasKeptUp: each.hasKeptUp };
  });
}

/**
 * Compares each candidate with the baseline over all cells, in the first primary ratio. The cells of
 * a round share the machine's state, so they count as one observation: their geometric mean. Only
 * cells that every side measured without a limit count. Returns no rows if one has no interval.
 */
export function compareOverall(
  sides: readonly [Side, ...Side[]],
  { basis, primary, alpha, marginPercent }: CompareSidesOptions,
): readonly ComparedMetric[] {
  const [baseline, ...candidates] = sides;
  const figure = primary.find(isRatio) ?? '';
  const findRounds = ({ cells }: Side, { key }: Cell): readonly (number | null)[] =>
    cells.find((cell) => cell.key === key && !cell.isGeneratorLimited)?.rounds[figure] ?? [];
  const shared = baseline.cells.filter((cell) =>
    sides.every((side) => findRounds(side, cell).filter(isMeasured).length >= minRounds),
  );
  const mergeCells = (side: Side): Cell => {
    const cells = shared.map((cell) => findRounds(side, cell));
    // A round that lacks a cell becomes NaN, and is left out.
    const means = (cells[0] ?? []).map((_, round) =>
      computeGeometricMean(cells.map((values) => values[round] ?? Number.NaN)),
    );
    const total = plural(baseline.cells.length, 'configuration');
    const label = shared.length < baseline.cells.length ? `${shared.length} of ${total}` : total;
    const own = side.cells.filter((cell) => shared.some(({ key }) => key === cell.key));
    const rounds = { [figure]: means, errors: own.flatMap((cell) => cell.rounds.errors ?? []) };
    const lowerBounds = own.flatMap((cell) => cell.lowerBounds ?? []);
    return { name: '', key: '', label, rounds, lowerBounds, caveats: [] };
  };
  if (shared.length === 0) return [];
  // A slow session slows all its cells, so this variation does not average out.
  const spread = computeMean(shared.map((cell) => basis.betweenSessions(figure, cell)));
  const pending = candidates.flatMap((side) =>
    prepareRow(
      { before: mergeCells(baseline), after: mergeCells(side), figure, side },
      { ...basis, betweenSessions: () => spread },
    ),
  );
  const samples = pending.map(({ measured }) => ({ ...measured, pool: figure }));
  const intervals = computeIntervals(samples, alpha, { sharesBaseline: true });
  if (intervals.includes(null)) return [];
  return pending.map(({ row, spec }, at) => ({
    ...row,
    ...concludeMetric(spec, openAtTimeouts(intervals[at] ?? null, row), marginPercent),
    isPrimary: true,
  }));
}

/** If one side is only a lower bound, the true ratio may be arbitrarily far in that direction. */
function openAtTimeouts(interval: Interval | null, row: PendingRow['row']): Interval | null {
  if (interval === null) return null;
  return {
    ...interval,
    ...(row.isBaselineLowerBound && { low: -Infinity }),
    ...(row.isCandidateLowerBound && { high: Infinity }),
  };
}

function computeGeometricMean(values: readonly number[]): number {
  return Math.exp(computeMean(values.map(Math.log)));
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
  const effect =
    spec.effect === 'ratio' && basis.hasBlocks === true ? 'ratio of means' : spec.effect;
  const isGeometric = usesLogarithms({ baseline, candidate, effect });
  const average = (values: readonly number[]): number | null => {
    if (values.length === 0) return null;
    return isGeometric ? computeGeometricMean(values) : computeMean(values);
  };
  const isLimited = before.isGeneratorLimited === true || after.isGeneratorLimited === true;
  const isDelayLimited = [before, after].some((cell) => cell.isDelayLimited);
  return [
    {
      row: {
        thing: side.label,
        cell: after.name,
        cellLabel: after.label,
        figure,
        unit: spec.unit,
        better: spec.better,
        baseline: average(baseline),
        candidate: average(candidate),
        ...(before.lowerBounds?.includes(figure) && { isBaselineLowerBound: true }),
        ...(after.lowerBounds?.includes(figure) && { isCandidateLowerBound: true }),
        ...(isTimed(spec) && compareErrors(before, after)),
        rounds: { baseline: baseline.length, candidate: candidate.length },
        ...(isLimited && { isGeneratorLimited: true }),
        ...(isDelayLimited && { isDelayLimited: true }),
      },
      hasKeptUp: after.isGeneratorLimited === true && !isDelayLimited,
      spec,
      measured: {
        baseline,
        candidate,
        paired,
        effect,
        pool: JSON.stringify([side.label, figure]),
        beyondRounds: Math.hypot(spec.resolution, sessions),
      },
    },
  ];
}

function isTimed({ unit }: MetricSpec): boolean {
  return unit === '/s' || unit === 'ms';
}

/** A request that fails at once has no latency and frees its client, so errors can pass for speed. */
function compareErrors(before: Cell, after: Cell): Pick<ComparedMetric, 'errors'> {
  const measure = ({ rounds }: Cell): number =>
    computeMean((rounds.errors ?? []).filter(isMeasured)) || 0;
  const errors = { baseline: measure(before), candidate: measure(after) };
  return errors.baseline === errors.candidate ? {} : { errors };
}

function isMeasured(value: number | null | undefined): value is number {
  return value !== null && value !== undefined && Number.isFinite(value);
}
