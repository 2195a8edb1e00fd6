import type { Bench } from '../../core/bench.ts';
import { plural } from '../format.ts';
import {
  type ChartDefinition,
  type MarkName,
  type Series,
  roundValue,
} from '../charts/definition.ts';
import { computeLogRange } from '../charts/latency-range.ts';
import { shorten } from '../markup/visible.ts';
import {
  type Group,
  groupBySubject,
  medianLoad,
  type MeasuredCell,
  groupCells,
  formatLoad,
  loadSize,
  formatLoadShort,
  summarizeCells,
  listSubjectNames,
} from './cells.ts';
import { buildCostCharts } from './cost-charts.ts';
import { type MarkOf, markBySubject } from './marks.ts';
import { buildTimeCharts } from './time-charts.ts';

/** A benchmark with many parameters would otherwise produce an unreadable number of charts. */
const maxCharts = 40;

export interface BenchCharts {
  readonly sections: readonly ChartSection[];
  /** Number of charts omitted because of the limit. */
  readonly omitted: number;
}

/** A named group of charts. */
export interface ChartSection {
  readonly name: string;
  readonly charts: readonly ChartDefinition[];
}

/** Builds all charts of a benchmark, group by group, starting with latency against throughput. */
export function buildBenchCharts(bench: Bench): BenchCharts {
  const measured = summarizeCells(bench);
  const marksOf = markBySubject(measured);
  const sections = [
    ...groupCells(measured).map((group, at) => ({
      name: group.name,
      charts: [
        ...throughputLatency(group, at + 1, marksOf),
        ...distribution(group, at + 1, marksOf),
        ...buildTimeCharts(group, at + 1, marksOf),
        ...buildCostCharts(group, at + 1, marksOf),
      ],
    })),
    { name: 'scaling with nodes', charts: scaling(measured, marksOf) },
  ].filter(({ charts }) => charts.length > 0);
  let room = maxCharts;
  const kept = sections.map(({ name, charts }) => {
    const included = charts.slice(0, room);
    room -= included.length;
    return { name, charts: included };
  });
  const all = sections.reduce((sum, { charts }) => sum + charts.length, 0);
  return {
    sections: kept.filter(({ charts }) => charts.length > 0),
    omitted: all - (maxCharts - room),
  };
}

/** Builds the hockey-stick charts: as the load grows, throughput saturates and latency rises. */
function throughputLatency(group: Group, number: number, markOf: MarkOf): ChartDefinition[] {
  const isCurve = groupBySubject(group).some(([, cells]) => cells.length > 1);
  if (!isCurve) return [];
  return (['p99Ms', 'p50Ms'] as const).map((metric) => {
    const quantile = metric === 'p99Ms' ? 'p99' : 'median';
    const series = groupBySubject(group).map(([subject, cells]) =>
      buildCurve(subject, cells, { figure: metric, mark: markOf(subject) }),
    );
    const bounds = series.flatMap(({ low = [], high = [] }) => [...low, ...high]);
    const values = bounds.filter((each) => each !== null);
    const range = computeLogRange(Math.min(...values), Math.max(...values));
    return {
      name: `throughput-${quantile}-${String(number)}`,
      title: `Throughput and ${quantile} latency as the load grows`,
      subtitle: `${group.name}; labels: ${group.cells[0]?.cell.load.kind === 'open' ? 'offered rate' : 'clients'}; ${explainMarks(series)}`,
      description: `${quantile} latency against throughput. ${describeCurves(group, metric)}`,
      xAxis: 'linear',
      xLabel: 'successful operations per second',
      xMax: Math.max(1, ...series.flatMap(({ x }) => x)) * 1.06,
      yLabel: `${quantile} latency (ms)`,
      yUnit: 'ms',
      yScale: 'logarithmic',
      yMin: range.minMs,
      yMax: range.maxMs,
      series,
      faults: [],
    };
  });
}

/** Explains the error bars of a chart, and its hollow points if it has any. */
function explainMarks(series: readonly Series[]): string {
  const hasHollow = series.some(({ limited = [] }) => limited.includes(true));
  return `error bars: range of the rounds${hasHollow ? '; hollow: limited by the load generator' : ''}`;
}

type LatencyMetric = 'p50Ms' | 'p99Ms';

function buildCurve(
  subject: string,
  cells: readonly MeasuredCell[],
  { figure: metric, mark }: { readonly figure: LatencyMetric; readonly mark: MarkName },
): Series {
  const values = cells.filter((each) => each.throughput !== null && each[metric] !== null);
  return {
    label: shorten(subject, 40),
    mark,
    drawn: 'line',
    x: values.map(({ throughput }) => roundValue(throughput?.mean ?? 0)),
    y: values.map((each) => roundValue(Math.max(0.001, each[metric]?.mean ?? 0))),
    low: values.map((each) => boundOf(each[metric]?.min)),
    high: values.map((each) => boundOf(each[metric]?.max)),
    names: values.map(({ cell, limitedBy }) =>
      limitedBy === null
        ? formatLoad(cell.load)
        : `${formatLoad(cell.load)}, limited by the generator`,
    ),
    nameOf: values.map((_, at) => at),
    words: values.map(({ cell }) => formatLoadShort(cell.load)),
    limited: values.map(({ limitedBy }) => limitedBy !== null),
  };
}

function boundOf(value: number | undefined): number | null {
  return value === undefined ? null : roundValue(Math.max(0.001, value));
}

function describeCurves(group: Group, metric: LatencyMetric): string {
  return groupBySubject(group)
    .map(([subject, cells]) => {
      const points = cells.map(
        (each) =>
          `${formatLoad(each.cell.load)}: ${String(roundValue(each.throughput?.mean ?? 0))}/s at ${String(roundValue(each[metric]?.mean ?? 0))} ms`,
      );
      return `${shorten(subject, 40)}: ${points.slice(0, 12).join('; ')}.`;
    })
    .join(' ');
}

/** Builds the latency percentile chart, up to five nines, with equal space for each nine. */
function distribution(group: Group, number: number, markOf: MarkOf): ChartDefinition[] {
  const load = medianLoad(group);
  const cells = group.cells.filter(
    ({ cell, latencies }) => loadSize(cell.load) === load && latencies !== null,
  );
  const [first] = cells;
  if (first === undefined) return [];
  const series = cells.map(({ cell, latencies }): Series => {
    const nines = Array.from({ length: 40 }, (_, at) => (at + 1) / 8).filter(
      // Skip percentiles for which there are too few operations.
      (each) => 10 ** each <= (latencies?.count ?? 0),
    );
    return {
      label: shorten(cell.subject, 40),
      mark: markOf(cell.subject),
      drawn: 'line',
      x: nines,
      y: nines.map((each) =>
        roundValue(Math.max(0.001, latencies?.at(100 - 100 / 10 ** each) ?? 0)),
      ),
    };
  });
  const drawn = series.flatMap(({ y }) => y.filter((each) => each !== null));
  const range = computeLogRange(Math.min(...drawn), Math.max(...drawn));
  const at = formatLoad(first.cell.load);
  const percentiles = cells.map(({ cell, latencies }) => {
    const format = (percentile: number): string => `${String(latencies?.at(percentile))} ms`;
    return `${shorten(cell.subject, 40)} median ${format(50)}, p99 ${format(99)}, p99.9 ${format(99.9)}`;
  });
  return [
    {
      name: `latency-distribution-${String(number)}`,
      title: `Latency by percentile at ${at}`,
      subtitle: `${group.name}; all rounds combined, measured from each due time`,
      description: `Latency by percentile at ${at}: ${percentiles.join('; ')}.`,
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

/** Horizontal offset between subjects, in nodes, so that their intervals do not overlap. */
const subjectOffset = 0.05;

/** Builds charts of each subject's peak throughput by cluster size. */
function scaling(measured: readonly MeasuredCell[], markOf: MarkOf): ChartDefinition[] {
  const withoutNodes = ({ cell }: MeasuredCell): string => {
    const { world, mix, keys, valueBytes, fault, load } = cell;
    return JSON.stringify([world, mix.name, keys, valueBytes, fault, load.kind]);
  };
  return [...Map.groupBy(measured, withoutNodes).values()].flatMap((cells, at) => {
    const sizes = [...new Set(cells.map(({ cell }) => cell.nodes))].sort((a, b) => a - b);
    const [first] = groupCells(cells);
    if (sizes.length < 2 || first === undefined) return [];
    const subjects = listSubjectNames(cells);
    const series = subjects.map((subject, index) => {
      const aside = subjectOffset * (index - (subjects.length - 1) / 2);
      return bestBySize(subject, cells, { sizes, aside, mark: markOf(subject) });
    });
    const highest = series.flatMap(({ y, high = [] }) => [...y, ...high]).map((each) => each ?? 0);
    const results = series.map(({ label, x, y }) => {
      const points = x.map((size, index) => `${Math.round(size)} nodes ${String(y[index])}/s`);
      return `${label} ${points.join(', ')}`;
    });
    return [
      {
        name: `scaling-${String(at + 1)}`,
        title: 'Best throughput by number of nodes',
        subtitle: `${first.name.replace(/, \d+ nodes/u, '')}; at the best load for each; ${explainMarks(series)}`,
        description: `Best throughput by number of nodes: ${results.join('; ')}.`,
        xAxis: 'whole',
        xLabel: 'nodes',
        xMin: Math.max(0, Math.min(...sizes) - 1),
        xMax: Math.max(...sizes) + 1,
        yLabel: 'successful operations per second',
        yUnit: 'ops/s',
        yScale: 'linear',
        yMin: 0,
        yMax: Math.max(1, ...highest) * 1.08,
        series,
        faults: [],
      },
    ];
  });
}

interface SeriesLayout {
  readonly sizes: readonly number[];
  readonly aside: number;
  readonly mark: MarkName;
}

function bestBySize(
  subject: string,
  cells: readonly MeasuredCell[],
  { sizes, aside, mark }: SeriesLayout,
): Series {
  const best = sizes.flatMap((nodes) => {
    const matching = cells.filter(({ cell }) => cell.subject === subject && cell.nodes === nodes);
    const [top] = matching.sort((a, b) => (b.throughput?.mean ?? 0) - (a.throughput?.mean ?? 0));
    return top === undefined ? [] : [top];
  });
  return {
    label: shorten(subject, 40),
    mark,
    drawn: 'line',
    x: best.map(({ cell }) => cell.nodes + aside),
    y: best.map(({ throughput }) => roundValue(throughput?.mean ?? 0)),
    low: best.map(({ throughput }) => throughput?.min ?? null),
    high: best.map(({ throughput }) => throughput?.max ?? null),
    names: best.map(({ cell }) => `${plural(cell.nodes, 'node')} at ${formatLoad(cell.load)}`),
    nameOf: best.map((_, at) => at),
    limited: best.map(({ limitedBy }) => limitedBy !== null),
  };
}
