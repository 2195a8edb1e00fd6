// Charts of a metric against one dimension: the load, another parameter that was swept, or the region.
import { formatGeography } from '../../core/cluster/geography.ts';
import { buildLatencyAxis, buildRateAxis, listValues, needsLogScale } from '../charts/axes.ts';
import { type ChartDefinition, type Series, roundValue } from '../charts/definition.ts';
import { describeSeries } from '../charts/overlays.ts';
import { count } from '../format.ts';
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
import { describeMix } from './cell-labels.ts';
import { listRegions, summarizeRegion } from './network.ts';
import { type Summary, summarizeRounds, type Statistic } from './summary.ts';

const throughput = { yLabel: 'successful operations per second', yUnit: 'ops/s' };

const loadMetrics = [
  { name: 'throughput', title: 'Throughput by load', ...throughput },
  { name: 'server-cpu', title: 'Server CPU time per operation', yLabel: 'µs', yUnit: 'µs' },
  {
    name: 'messages',
    title: 'Messages per operation',
    yLabel: 'messages',
    yUnit: '',
    isCount: true,
  },
  {
    name: 'bytes',
    title: 'Bytes between nodes per operation',
    yLabel: 'bytes',
    yUnit: 'B',
    isCount: true,
  },
  { name: 'fsyncs', title: 'fsyncs per operation', yLabel: 'fsyncs', yUnit: '', isCount: true },
] as const;

function summarizeMetric(measured: MeasuredCell, name: (typeof loadMetrics)[number]['name']) {
  if (name === 'throughput') return measured.throughput;
  return summarizeRounds(measured.rounds, (round) =>
    name === 'server-cpu' ? round.serverCpuPerOperationUs : round.costs?.[name],
  );
}

/** Builds the charts of throughput and of each cost per operation against the load. */
export function buildLoadCharts({ name, suffix, cells }: Group): ChartDefinition[] {
  const sorted = cells.toSorted((a, b) => loadSize(a.cell.load) - loadSize(b.cell.load));
  const xLabel = cells[0]?.cell.load.kind === 'open' ? 'offered rate' : 'clients';
  // A fault may restart a node, which then loses its counts.
  const hasFault = cells[0]?.cell.fault != null;
  const metrics = loadMetrics.filter((metric) => !hasFault || !('isCount' in metric));
  return metrics.flatMap((metric) => {
    const points = sorted.map((measured) => {
      const y = summarizeMetric(measured, metric.name);
      return { measured, x: formatLoadShort(measured.cell.load), y };
    });
    const file = `${metric.name}-by-load${suffix}`;
    const { title, yLabel, yUnit } = metric;
    const subtitle = metric.name === 'throughput' ? name : `${name}; total over all nodes`;
    return buildChart(points, { name: file, title, subtitle, xLabel, yLabel, yUnit });
  });
}

/** Builds the chart of the longest outage after a fault against the load, if the group has a fault. */
export function buildOutageChart({ name, suffix, cells }: Group): ChartDefinition | [] {
  const points = cells
    .toSorted((one, other) => loadSize(one.cell.load) - loadSize(other.cell.load))
    .map((measured) => ({
      measured,
      x: formatLoadShort(measured.cell.load),
      y: summarizeRounds(measured.rounds, ({ faults }) => faults[0]?.withoutServiceMs),
    }));
  return buildChart(points, {
    name: `outage-by-load${suffix}`,
    title: 'Longest time without service after the fault',
    subtitle: name,
    xLabel: cells[0]?.cell.load.kind === 'open' ? 'offered rate' : 'clients',
    yLabel: 'time without service (ms)',
    yUnit: 'ms',
    isUnordered: true,
  });
}

/** A parameter as the x axis of a chart. */
interface Sweep {
  readonly dimension: Dimension;
  /** In file names. */
  readonly name: string;
  readonly xLabel: string;
  readonly label: (measured: MeasuredCell) => string;
  /** Absent if its values have no order. */
  readonly size?: (measured: MeasuredCell) => number;
}

/** The first one that was swept has a chart at the top of the report. */
const sweeps: readonly Sweep[] = [
  {
    dimension: 'geography',
    name: 'round-trip',
    xLabel: 'round trip between nodes',
    label: ({ cell: { geography = { rttMs: 0 } } }) => formatGeography(geography),
    size: getRoundTripMs,
  },
  {
    dimension: 'nodes',
    name: 'nodes',
    xLabel: 'number of nodes',
    label: ({ cell }) => String(cell.nodes),
    size: ({ cell }) => cell.nodes,
  },
  {
    dimension: 'valueBytes',
    name: 'value-size',
    xLabel: 'value size',
    label: ({ cell }) => `${count(cell.valueBytes)} B`,
    size: ({ cell }) => cell.valueBytes,
  },
  {
    dimension: 'mix',
    name: 'mix',
    xLabel: 'mix of operations',
    label: ({ cell }) => describeMix(cell.mix),
  },
  { dimension: 'fault', name: 'fault', xLabel: 'fault', label: ({ cell }) => cell.fault ?? 'none' },
  {
    dimension: 'clients',
    name: 'clients',
    xLabel: 'number of clients',
    label: ({ cell }) => count(cell.load.clients),
    size: ({ cell }) => cell.load.clients,
  },
];

/** Builds the charts of each system's best throughput, and of its p99 latency, against each swept parameter. */
export function buildSweepCharts(all: readonly MeasuredCell[]): ChartDefinition[] {
  // In a closed loop, the number of clients is the load.
  const isOpen = all.every(({ cell }) => cell.load.kind === 'open');
  return sweeps
    .filter(({ dimension }) => isOpen || dimension !== 'clients')
    .flatMap((sweep) =>
      groupCells(all, sweep.dimension).flatMap((group) => buildChartsOfSweep(sweep, group)),
    );
}

function buildChartsOfSweep({ name, xLabel, label, size }: Sweep, group: Group): ChartDefinition[] {
  if (new Set(group.cells.map(label)).size < 2) return [];
  const listPoints = (cells: readonly MeasuredCell[], metric: 'throughput' | 'p99Ms'): Point[] =>
    cells
      .toSorted((one, other) => (size ? size(one) - size(other) : 0))
      .map((measured) => ({ measured, x: label(measured), y: measured[metric] }));
  const keyCells = selectKeyCells(group);
  const axis = { xLabel, isUnordered: size === undefined };
  return [
    buildChart(listPoints(group.cells, 'throughput'), {
      ...throughput,
      ...axis,
      name: `throughput-by-${name}${group.suffix}`,
      title: `Throughput by ${xLabel}`,
      subtitle: `${group.name}; at the best load for each`,
    }),
    buildChart(listPoints(keyCells, 'p99Ms'), {
      ...axis,
      name: `p99-latency-by-${name}${group.suffix}`,
      title: `p99 latency by ${xLabel}`,
      subtitle: `${group.name}; at ${keyCells[0] ? formatLoad(keyCells[0].cell.load) : ''}`,
      yLabel: 'p99 latency (ms)',
      yUnit: 'ms',
    }),
  ].flat();
}

/** Builds charts of the median latencies in each client region. */
export function buildRegionCharts(group: Group): ChartDefinition[] {
  const cells = selectKeyCells(group);
  return ['write', 'read'].flatMap((kind) => {
    const points = cells.flatMap((measured) =>
      listRegions(measured).map((x) => ({ measured, x, y: summarizeRegion(measured, x, kind) })),
    );
    return buildChart(points, {
      name: `${kind}-latency-by-region${group.suffix}`,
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
    subtitle: `${texts.subtitle}; ${explainMarks(series)}${explainTimeouts(points.some(({ y }) => y?.isLowerBound))}`,
    description: `${texts.title}. ${describeSeries(series, (x) => names[x] ?? '')}`,
    xAxis: 'names',
    names,
    xMin: -0.25,
    xMax: names.length - 0.75,
    series,
    faults: [],
  };
}

/** Returns the end of the subtitle of a chart whose latencies may be only lower bounds. */
export function explainTimeouts(hasTimeouts: boolean): string {
  return hasTimeouts ? '; a request that timed out counts as its timeout' : '';
}

/** Explains the error bars of a chart, and its hollow points if it has any. */
export function explainMarks(series: readonly Series[]): string {
  const hasHollow = series.some(({ limited = [] }) => limited.includes(true));
  return `error bars: range of the rounds${hasHollow ? '; hollow: limited by dtest' : ''}`;
}
