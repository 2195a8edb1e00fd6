import { errorPercent } from '../../../core/history/errors.ts';
import type { OpStats, PeriodStats, Run, RunStats, TimeRange } from '../../../core/run/run.ts';
import { divideRanges } from '../../../core/time/time-ranges.ts';
import { mergeValidity } from '../../../core/verdict/verdict.ts';
import { createNodeNamer } from '../../../reports/node-names.ts';
import { type NamedPeriod, listPeriods } from '../../../reports/run-tables.ts';
import { removeEchoReads } from '../../../core/history/echo-reads.ts';
import { measurePeriods } from '../../../runner/verdict/stats.ts';
import { computeMean } from './intervals.ts';
import { isRatio } from './metrics.ts';
import type { Cell, Rounds, Side } from './sides.ts';
import { type LatencyFigure, getTimes, isLowerBound } from '../../../core/run/latency.ts';

/** A single run has no rounds, so it is split into time blocks that take their place. */
const maxBlocks = 12;
const minBlocks = 5;
const minBlockMs = 500;

type Period = Omit<NamedPeriod, 'name'>;

/** The part of each run that one cell compares. */
export interface ComparedPeriod {
  readonly name: string;
  readonly select: (stats: RunStats) => Period;
}

/**
 * Chooses the periods without and under faults, as far as all runs have them. If they share neither,
 * each run is represented by its last one. If a run has no periods, only whole runs are comparable.
 */
export function choosePeriods(runs: readonly Run[]): ComparedPeriod[] {
  const all = runs.map(({ results }) => results.stats);
  if (all.some(({ periods }) => periods === undefined))
    return [{ name: '', select: (stats) => stats }];
  const [first = [], ...others] = all.map((stats) => listPeriods(stats).map(({ name }) => name));
  const shared = first.filter((name) => others.every((names) => names.includes(name)));
  const needsNames = shared.length > 0 && [first, ...others].some(({ length }) => length > 1);
  if (!needsNames) return [{ name: '', select: (stats) => listPeriods(stats).at(-1) ?? stats }];
  return shared.map((name) => ({
    name,
    select: (stats) => listPeriods(stats).find((period) => period.name === name) ?? stats,
  }));
}

/** Converts runs to one side of a comparison, with a cell for each period and a round for each run. */
export function runsToSide(
  runs: readonly [Run, ...Run[]],
  label: string,
  periods: readonly ComparedPeriod[],
): Side {
  const toCell = ({ name, select }: ComparedPeriod, at: number): Cell => {
    const measure = (run: Run): Period => includeTimeouts(run, select(run.results.stats));
    const measured = runs.map(measure);
    return {
      name,
      label: name,
      key: name,
      rounds:
        runs.length === 1 ? splitIntoBlocks(runs[0], measured[0] as Period) : toRounds(measured),
      lowerBounds: measured.flatMap(listLowerBounds),
      caveats: at === periods.length - 1 ? runs.flatMap(collectCaveats) : [],
    };
  };
  const [{ startedAt, command }] = runs;
  return {
    label,
    paths: runs.map(({ path }) => path),
    startedAt,
    command,
    valid: mergeValidity(runs.map(({ results }) => results.valid)),
    lacksRounds: runs.some(isUnfinished),
    cells: periods.map(toCell),
  };
}

function isUnfinished({ results: { verdict } }: Run): boolean {
  return (verdict.parts ?? []).some(
    ({ details }) =>
      Array.isArray(details?.unmet) && details.unmet.includes('every-phase-finished'),
  );
}

/** If the times of its timeouts were not recorded, a run still has them in its history. */
function includeTimeouts(run: Run, period: Period): Period {
  if (period.withTimeouts !== undefined || period.reasons?.timeout === undefined) return period;
  const [{ byOp, withTimeouts }] = measureParts(run, period, (ranges) => [ranges]) as [PeriodStats];
  return withTimeouts === undefined ? period : { ...period, byOp, withTimeouts };
}

/** Measures parts of a period, or of a whole run, from the history. */
function measureParts(
  { history, plan, results: { stats } }: Run,
  { durationMs, ranges }: Period,
  divide: (ranges: readonly TimeRange[]) => readonly (readonly TimeRange[])[],
): PeriodStats[] {
  const holds = ranges === undefined ? [] : (stats.periods?.holds ?? []);
  // Unsent operations belong to no part, so `recenter` adds them to the errors of all.
  const load = {
    history: removeEchoReads(history, plan),
    mainEndNs: stats.durationMs * 1e6,
    unissued: 0,
    holds,
    timeoutMs: plan.timeoutMs,
  };
  return measurePeriods(load, divide(ranges ?? [{ fromMs: 0, toMs: durationMs }]));
}

/**
 * Shifts or scales the blocks so that their mean equals the metric of the whole period. A period's
 * percentile is not the mean of its blocks' percentiles.
 */
function recenter(whole: Readonly<Record<string, number | null>>, rounds: Rounds): Rounds {
  const moved = Object.entries(rounds).map(([name, values]) => {
    const measured = values.filter((value) => value !== null);
    const mean = computeMean(measured);
    const figure = whole[name] ?? mean;
    const move = (value: number): number =>
      isRatio(name) && mean > 0 ? (value * figure) / mean : value + figure - mean;
    return [name, values.map((value) => (value === null ? null : move(value)))];
  });
  return Object.fromEntries(moved) as Rounds;
}

/** Returns the number of blocks for a run of this duration. */
function countBlocks(durationMs: number): number {
  return Math.max(minBlocks, Math.min(maxBlocks, Math.floor(durationMs / minBlockMs)));
}

/** Returns the metrics of a run or a period by name. */
export function runMetrics(stats: RunStats): Readonly<Record<string, number | null>> {
  return {
    throughput: stats.throughput,
    errors: errorPercent(stats),
    ...Object.fromEntries(
      listLatencies(stats).map(({ name, latency, figure }) => [name, latency[figure]]),
    ),
  };
}

function listLowerBounds(stats: RunStats): string[] {
  return listLatencies(stats).flatMap(({ name, latency, figure }) =>
    isLowerBound(latency, figure) ? name : [],
  );
}

const percentiles = { p50: 'p50', p90: 'p90', p99: 'p99', 'p99.9': 'p999' } as const;

/** Lists the latency metrics of all operations and of each kind, as far as any succeeded or timed out. */
function listLatencies(stats: RunStats) {
  const list = (prefix: string, own: OpStats, figures: Readonly<Record<string, LatencyFigure>>) => {
    if (own.ok === 0 && own.withTimeouts === undefined) return [];
    const latency = getTimes(own).latencyMs;
    return Object.entries(figures).map(([name, figure]) => ({
      name: prefix + name,
      latency,
      figure,
    }));
  };
  return [
    ...list('', { ...stats, ...stats.counts }, { max: 'max', mean: 'mean', ...percentiles }),
    ...Object.entries(stats.byOp).flatMap(([op, each]) => list(`${op}.`, each, percentiles)),
  ];
}

/** Blocks are long enough to be nearly independent (batch means), but cannot show run-to-run variation. */
function splitIntoBlocks(run: Run, period: Period): Rounds {
  const blocks = measureParts(run, period, (ranges) =>
    divideRanges(ranges, countBlocks(period.durationMs)),
  );
  return recenter(runMetrics(period), toRounds(blocks));
}

function toRounds(rounds: readonly RunStats[]): Rounds {
  const metrics = rounds.map(runMetrics);
  const names = [...new Set(metrics.flatMap((each) => Object.keys(each)))];
  return Object.fromEntries(names.map((name) => [name, metrics.map((each) => each[name] ?? null)]));
}

function collectCaveats({ plan, results }: Run): readonly string[] {
  const { counts } = results.stats;
  const { unissued } = listPeriods(results.stats).at(-1) ?? results.stats;
  return [
    ...(unissued > 0
      ? [`${unissued} operations were due but never sent, so real latencies are worse than shown`]
      : []),
    ...(results.valid === 'valid'
      ? []
      : [`the run is ${results.valid}: ${createNodeNamer(plan)(results.reason)}`]),
    ...(counts.ok === 0 ? ['no operation succeeded'] : []),
  ];
}
