import type { Run } from '../../core/run.ts';
import type { BenchCharts } from '../benchmark/charts.ts';
import {
  type ChartDefinition,
  type MarkName,
  type Series,
  roundTime,
  roundValue,
} from '../charts/definition.ts';
import { type FaultBand, assignLanes } from '../charts/fault-bands.ts';
import { floorMs, computeLogRange } from '../charts/latency-range.ts';
import { columnAt, latencyMs, ok } from '../charts/observations.ts';
import { type ChartData, describeFaultBands, getChartData } from '../charts/chart-data.ts';
import { type Windows, formatWindowWidth, divideIntoWindows } from '../charts/windows.ts';
import { shorten } from '../markup/visible.ts';

/** A run to plot, with its label in the comparison. */
export interface LabeledRun {
  readonly label: string;
  readonly run: Run;
}

interface PlottedRun {
  readonly label: string;
  readonly mark: MarkName;
  readonly subject: ChartData;
}

const marks: readonly MarkName[] = ['kind0', 'kind1', 'kind2', 'kind3', 'kind4'];
/** Each run needs a distinct line style. */
export const maxPlottedRuns = marks.length;

/**
 * Builds charts that overlay the runs: throughput and p99 over time with all faults, and latency by
 * percentile.
 */
export function runCharts(runs: readonly LabeledRun[]): BenchCharts {
  const plotted = runs.slice(0, maxPlottedRuns).map(({ label, run }, at): PlottedRun => ({
    label: shorten(label, 48),
    mark: marks[at] ?? 'kind0',
    subject: getChartData(run),
  }));
  if (plotted.length === 0) return { sections: [], omitted: 0 };
  return {
    sections: [
      {
        name: 'all runs',
        charts: [...overTime(plotted), ...byPercentile(plotted)],
      },
    ],
    omitted: 0,
  };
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
  const rates = metrics.map(({ each, rate }) => line(each, rate));
  const waits = metrics.map(({ each, p99Ms }) => line(each, p99Ms));
  const latencies = waits.flatMap(({ y }) => y.filter((value) => value !== null));
  const range = computeLogRange(Math.min(...latencies), Math.max(...latencies));
  const faults = plotted
    .map(({ label, subject }) => `${label}: ${describeFaultBands(subject.bands)}`)
    .join(' ');
  const common = {
    subtitle: `windows of ${width}; faults of all runs shaded`,
    xLabel: 'time in the run (s)',
    xMax: endS,
    faults: bandsOf(plotted),
  };
  return [
    {
      name: 'runs-rate',
      title: 'Throughput over time',
      ...common,
      description: `Successful operations per second in windows of ${width}. ${faults}`,
      yLabel: 'successful operations per second',
      yUnit: 'ops/s',
      yScale: 'linear',
      yMin: 0,
      yMax: Math.max(1, ...rates.flatMap(({ y }) => y.map((value) => value ?? 0))) * 1.08,
      series: rates,
    },
    {
      name: 'runs-p99',
      title: 'p99 latency over time',
      ...common,
      description: `p99 latency of successful operations in windows of ${width}. ${faults}`,
      yLabel: 'p99 latency (ms)',
      yUnit: 'ms',
      yScale: 'logarithmic',
      yMin: range.minMs,
      yMax: range.maxMs,
      series: waits,
    },
  ];
}

/** A value is `null` if the run had ended, or nothing succeeded in the window. */
interface WindowMetrics {
  readonly rate: readonly (number | null)[];
  readonly p99Ms: readonly (number | null)[];
}

function windowMetrics({ seen, counted, endS }: ChartData, windows: Windows): WindowMetrics {
  const latencies = Array.from({ length: windows.count }, (): number[] => []);
  for (let at = 0; at < counted; at++) {
    if (columnAt(seen.outcome, at) !== ok) continue;
    latencies[windows.windowOf(columnAt(seen.endNs, at) / 1e9)]?.push(latencyMs(seen, at));
  }
  return {
    rate: latencies.map(({ length }, window) =>
      windows.middleS(window) > endS ? null : roundValue(length / windows.lengthS(window)),
    ),
    p99Ms: latencies.map((values) =>
      nearest(
        values.sort((a, b) => a - b),
        0.99,
      ),
    ),
  };
}

/** Returns the nearest-rank quantile, or `null` for an empty array. */
function nearest(sorted: ArrayLike<number>, fraction: number): number | null {
  const value = sorted[Math.max(0, Math.ceil(fraction * sorted.length) - 1)];
  return value === undefined ? null : roundValue(Math.max(value, floorMs));
}

/** Collects the faults of all runs, labeled with their run. */
function bandsOf(plotted: readonly PlottedRun[]): FaultBand[] {
  return assignLanes(
    plotted.flatMap(({ label, subject }) =>
      subject.bands.map((band) => ({
        ...band,
        labels: [...band.labels.map((each) => `${label}: ${each}`), label],
      })),
    ),
  );
}

function byPercentile(plotted: readonly PlottedRun[]): ChartDefinition[] {
  const series = plotted.flatMap(({ label, mark, subject }): Series[] => {
    const sorted = latenciesOf(subject);
    const nines = Array.from({ length: 40 }, (_, at) => (at + 1) / 8).filter(
      // Skip percentiles for which there are too few operations.
      (each) => 10 ** each <= sorted.length,
    );
    if (nines.length === 0) return [];
    const y = nines.map((each) => nearest(sorted, 1 - 10 ** -each));
    return [{ label, mark, drawn: 'line', x: nines, y }];
  });
  if (series.length === 0) return [];
  const values = series.flatMap(({ y }) => y.filter((value) => value !== null));
  const range = computeLogRange(Math.min(...values), Math.max(...values));
  return [
    {
      name: 'runs-percentiles',
      title: 'Latency by percentile',
      subtitle: 'successful operations, measured from their due time',
      description: `Latency by percentile: ${series.map(({ label, y }) => `${label} up to ${String(y.at(-1))} ms`).join('; ')}.`,
      xAxis: 'nines',
      xLabel: 'percentile',
      xMax: Math.max(1, ...series.flatMap(({ x }) => x)) + 0.05,
      yLabel: 'latency (ms)',
      yUnit: 'ms',
      yScale: 'logarithmic',
      yMin: range.minMs,
      yMax: range.maxMs,
      series,
      faults: [],
    },
  ];
}

function latenciesOf({ seen, counted }: ChartData): Float64Array {
  const all = new Float64Array(counted);
  let count = 0;
  for (let at = 0; at < counted; at++) {
    if (columnAt(seen.outcome, at) === ok) all[count++] = latencyMs(seen, at);
  }
  return all.subarray(0, count).sort();
}
