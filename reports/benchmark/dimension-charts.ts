// Charts of a metric against one dimension: the load, the cluster size, the distance or the region.
import type { BenchCell } from '../../core/run/bench.ts';
import { formatGeography } from '../../core/cluster/geography.ts';
import { buildLatencyAxis, buildRateAxis, listValues, needsLogScale } from '../charts/axes.ts';
import { type ChartDefinition, type Series, roundValue } from '../charts/definition.ts';
import { describeSeries } from '../charts/overlays.ts';
import { shorten } from '../../core/visible-text.ts';
import {
  type Dimension,
  type Group,
  type MeasuredCell,
  formatLoad,
  formatLoadShort,
  getRoundTripMs,
  groupCells,
  identifySeries,
  loadSize,
  selectKeyCells,
} from './cells.ts';
import { listRegions, summarizeRegion } from './network.ts';
import { type Summary, summarizeRounds, type Statistic } from './summary.ts';

const throughput = { yLabel: 'successful operations per second', yUnit: 'ops/s' };

const loadMetrics = [
  { name: 'load', title: 'Throughput by load', ...throughput },
  { name: 'server-cpu', title: 'Server CPU time per operation', yLabel: 'µs', yUnit: 'µs' },
  { name: 'messages', title: 'Messages per operation', yLabel: 'messages', yUnit: '' },
  { name: 'bytes', title: 'Bytes between nodes per operation', yLabel: 'bytes', yUnit: 'B' },
  { name: 'fsyncs', title: 'fsyncs per operation', yLabel: 'fsyncs', yUnit: '' },
] as const;

function summarizeMetric(measured: MeasuredCell, name: (typeof loadMetrics)[number]['name']) {
  if (name === 'load') return measured.throughput;
  return summarizeRounds(measured.rounds, (round) =>
    name === 'server-cpu' ? round.serverCpuPerOperationUs : round.costs?.[name],
  );
}

/** Builds the charts of throughput and of each cost per operation against the load. */
export function buildLoadCharts({ name, cells }: Group, number: number): ChartDefinition[] {
  const sorted = cells.toSorted((a, b) => loadSize(a.cell.load) - loadSize(b.cell.load));
  const xLabel = cells[0]?.cell.load.kind === 'open' ? 'offered rate' : 'clients';
  const subtitle = `${name}; total over all nodes`;
  return loadMetrics.flatMap((metric) => {
    const points = sorted.map((measured) => {
      const y = summarizeMetric(measured, metric.name);
      return { measured, x: formatLoadShort(measured.cell.load), y };
    });
    return buildChart(points, { ...metric, name: `${metric.name}-${number}`, subtitle, xLabel });
  });
}

/** Builds charts of each system's best throughput against the cluster size or the distance. */
export function buildScalingCharts(
  all: readonly MeasuredCell[],
  varied: Dimension,
): ChartDefinition[] {
  const isSize = varied === 'nodes';
  const xLabel = isSize ? 'number of nodes' : 'round trip between nodes';
  const label = ({ nodes, geography = { rttMs: 0 } }: BenchCell): string =>
    isSize ? String(nodes) : formatGeography(geography);
  const size = (each: MeasuredCell): number => (isSize ? each.cell.nodes : getRoundTripMs(each));
  return groupCells(all, varied).flatMap(({ name, cells }, at) => {
    const points = cells
      .toSorted((one, other) => size(one) - size(other))
      .map((measured) => ({ measured, x: label(measured.cell), y: measured.throughput }));
    if (points.every(({ x }) => x === points[0]?.x)) return [];
    return buildChart(points, {
      ...throughput,
      name: `${isSize ? 'scaling' : 'round-trip'}-${at + 1}`,
      title: `Throughput by ${xLabel}`,
      subtitle: `${name}; at the best load for each`,
      xLabel,
    });
  });
}

/** Builds charts of the median latencies in each client region. */
export function buildRegionCharts(group: Group, number: number): ChartDefinition[] {
  const cells = selectKeyCells(group);
  return ['write', 'read'].flatMap((kind) => {
    const points = cells.flatMap((measured) =>
      listRegions(measured).map((x) => ({ measured, x, y: summarizeRegion(measured, x, kind) })),
    );
    return buildChart(points, {
      name: `regions-${kind}-${number}`,
      title: `Median ${kind} latency by client region`,
      subtitle: `${group.name}; ${cells[0] ? formatLoad(cells[0].cell.load) : ''}`,
      xLabel: 'client region',
      yLabel: `median ${kind} latency (ms)`,
      yUnit: 'ms',
      isUnordered: true,
    });
  });
}

interface Point {
  readonly measured: MeasuredCell;
  readonly x: string;
  readonly y: Summary | null;
}

type Texts = Pick<ChartDefinition, 'name' | 'title' | 'subtitle' | 'xLabel' | 'yLabel' | 'yUnit'>;

/** Draws a line or bars for each system. Of its points with the same `x`, the highest counts. */
function buildChart(
  all: readonly Point[],
  { isUnordered = false, ...texts }: Texts & { readonly isUnordered?: boolean },
): ChartDefinition | [] {
  const points = all.filter(({ y }) => y !== null);
  if (points.length === 0) return [];
  const places = [...new Set(points.map(({ x }) => x))];
  const names = places.map((place) => shorten(place, 30));
  const drawn = isUnordered || names.length === 1 ? 'bars' : 'line';
  const systems = [...Map.groupBy(points, ({ measured }) => measured.cell.subject).values()];
  const series = systems.map((own): Series => {
    own.sort((one, other) => (other.y?.mean ?? 0) - (one.y?.mean ?? 0));
    const best = places.map((place) => own.find(({ x }) => x === place));
    const list = (statistic: Statistic): (number | null)[] =>
      best.map((point) => (point?.y ? roundValue(point.y[statistic]) : null));
    return {
      ...identifySeries(own.map(({ measured }) => measured)),
      drawn,
      x: [...names.keys()],
      y: list('mean'),
      low: list('min'),
      high: list('max'),
      limited: best.map((point) => point?.measured.limitedBy != null),
    };
  });
  series.sort((one, other) => one.mark.localeCompare(other.mark));
  const values = listValues(series);
  const isLogarithmic = drawn === 'line' && needsLogScale(values);
  return {
    ...(isLogarithmic ? buildLatencyAxis('', values) : buildRateAxis(series)),
    ...texts,
    subtitle: `${texts.subtitle}; ${explainMarks(series)}`,
    description: `${texts.title}. ${describeSeries(series, (x) => names[x] ?? '')}`,
    xAxis: 'names',
    names,
    xMin: -0.25,
    xMax: names.length - 0.75,
    series,
    faults: [],
  };
}

/** Explains the error bars of a chart, and its hollow points if it has any. */
export function explainMarks(series: readonly Series[]): string {
  const hasHollow = series.some(({ limited = [] }) => limited.includes(true));
  return `error bars: range of the rounds${hasHollow ? '; hollow: limited by dtest' : ''}`;
}
