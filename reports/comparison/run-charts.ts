import type { Periods, Run } from '../../core/run/run.ts';
import { findOverlap } from '../../core/time/time-ranges.ts';
import type { BenchCharts } from '../benchmark/charts.ts';
import { findQuantile } from '../charts/axes.ts';
import {
  type ChartDefinition,
  type MarkName,
  type Series,
  roundTime,
  roundValue,
  getLineMark,
} from '../charts/definition.ts';
import { type FaultBand, assignLanes, mergeCrowdedBands } from '../charts/fault-bands.ts';
import { columnAt, ok, scheduleDelayMs } from '../charts/observations.ts';
import {
  type ChartData,
  describeFaultBands,
  getChartData,
  getCountedServiceMs,
  hasLatency,
  listHoldBands,
} from '../charts/chart-data.ts';
import { buildChartsOverTime, listNines, buildPercentileChart } from '../charts/overlays.ts';
import {
  type Windows,
  formatWindowWidth,
  divideIntoWindows,
  sortByWindow,
} from '../charts/windows.ts';
import { shorten } from '../../core/visible-text.ts';

/** A run to plot, with its label in the comparison. */
export interface LabeledRun {
  readonly label: string;
  readonly run: Run;
}

interface PlottedRun {
  readonly label: string;
  readonly mark: MarkName;
  readonly subject: ChartData;
  readonly periods: Periods | undefined;
}

/** More lines would be hard to tell apart. */
export const maxPlottedRuns = 5;

/**
 * Builds charts that overlay the runs: throughput and p99 over time with all faults, and latency by
 * percentile.
 */
export function runCharts(runs: readonly LabeledRun[]): BenchCharts {
  const plotted = runs.slice(0, maxPlottedRuns).map(({ label, run }, at): PlottedRun => ({
    label: shorten(label, 48),
    mark: getLineMark(at),
    subject: getChartData(run),
    periods: run.results.stats.periods,
  }));
  if (plotted.length === 0) return { sections: [], omitted: 0 };
  const charts = [...overTime(plotted), ...byPercentile(plotted)];
  return { sections: [{ name: 'all runs', charts }], omitted: 0 };
}

function overTime(plotted: readonly PlottedRun[]): ChartDefinition[] {
  const endS = Math.max(...plotted.map(({ subject }) => subject.endS));
  const windows = divideIntoWindows(endS);
  const width = formatWindowWidth(windows.widthS);
  const metrics = plotted.map((each) => ({ each, ...windowMetrics(each.subject, windows) }));
  const line = ({ label, mark }: PlottedRun, y: readonly (number | null)[]): Series => ({
    label,
    mark,
    drawn: 'line',
    y,
    x: y.map((_, window) => roundTime(windows.middleS(window))),
  });
  const faults = plotted.map(
    ({ label, subject }) => `${label}: ${describeFaultBands(subject.bands)}`,
  );
  return buildChartsOverTime({
    rates: { name: 'runs-rate', series: metrics.map(({ each, rate }) => line(each, rate)) },
    p99s: { name: 'runs-p99', series: metrics.map(({ each, p99Ms }) => line(each, p99Ms)) },
    subtitle: `windows of ${width}; runs are numbered in the order of the legend`,
    details: `in windows of ${width}. ${faults.join(' ')}`,
    xLabel: 'time in the run (s)',
    xMax: endS,
    faults: bandsOf(plotted),
  });
}

/** A value is `null` if the run had ended, or nothing succeeded or timed out in the window. */
interface WindowMetrics {
  readonly rate: readonly (number | null)[];
  readonly p99Ms: readonly (number | null)[];
}

function getLatencyMs(subject: ChartData, at: number): number {
  return scheduleDelayMs(subject.seen, at) + getCountedServiceMs(subject, at);
}

function windowMetrics(subject: ChartData, windows: Windows): WindowMetrics {
  const { seen, counted, endS } = subject;
  const sortLatencies = (includes: (at: number) => boolean): readonly Float64Array[] =>
    sortByWindow(
      counted,
      windows.count,
      (at) => (includes(at) ? windows.windowOf(columnAt(seen.endNs, at) / 1e9) : -1),
      (at) => getLatencyMs(subject, at),
    );
  const latencies = sortLatencies((at) => hasLatency(subject, at));
  const successes = sortLatencies((at) => seen.isSampled[at] === 1 && seen.outcome[at] === ok);
  return {
    rate: successes.map(({ length }, window) =>
      windows.middleS(window) > endS
        ? null
        : roundValue((length * seen.stride) / windows.lengthS(window)),
    ),
    p99Ms: latencies.map((values) => findQuantile(values, 0.99)),
  };
}

/** Gives each run a lane for its faults, and one for the time in which its clients were held. */
function bandsOf(plotted: readonly PlottedRun[]): FaultBand[] {
  return assignLanes(
    plotted.flatMap(({ subject: { bands, endS }, periods }, at) => [
      ...mergeCrowdedBands(bands, endS).map((band) => ({ ...band, laneName: `run ${at + 1}` })),
      ...listHoldBands(periods).map((band) => ({ ...band, laneName: `run ${at + 1} held` })),
    ]),
  );
}

function byPercentile(plotted: readonly PlottedRun[]): ChartDefinition[] {
  const series = plotted.flatMap(({ label, mark, subject, periods }): Series[] => {
    const sorted = latenciesOf(subject, periods);
    const nines = listNines(sorted.length);
    if (nines.length === 0) return [];
    const y = nines.map((each) => findQuantile(sorted, 1 - 10 ** -each));
    return [{ label, mark, drawn: 'line', x: nines, y }];
  });
  if (series.length === 0) return [];
  return [
    buildPercentileChart(series, {
      name: 'runs-percentiles',
      title: 'Latency by percentile',
      subtitle: 'successes and timeouts, measured from their due time',
    }),
  ];
}

function latenciesOf(subject: ChartData, periods?: Periods): Float64Array {
  const { seen, counted } = subject;
  const { warmUpMs = 0, holds = [], withoutFaults, underFaults } = periods ?? {};
  const recovery = {
    fromMs: underFaults?.ranges.at(-1)?.toMs ?? Infinity,
    toMs: withoutFaults?.ranges[0]?.fromMs ?? 0,
  };
  const all = new Float64Array(counted);
  let count = 0;
  for (let at = 0; at < counted; at++) {
    const endMs = columnAt(seen.endNs, at) / 1e6;
    if (endMs < warmUpMs || findOverlap(holds, columnAt(seen.dueNs, at) / 1e6, endMs)) continue;
    if (recovery.fromMs < endMs && endMs < recovery.toMs) continue;
    if (hasLatency(subject, at)) all[count++] = getLatencyMs(subject, at);
  }
  return all.subarray(0, count).sort();
}
