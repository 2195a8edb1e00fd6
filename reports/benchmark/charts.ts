import type { Bench } from '../../core/bench.ts';
import { roundLatency, listValues, buildLatencyAxis, buildRateAxis } from '../charts/axes.ts';
import { listNines, buildPercentileChart } from '../charts/overlays.ts';
import { plural } from '../format.ts';
import { type ChartDefinition, type Series, roundValue } from '../charts/definition.ts';
import { shorten } from '../markup/visible.ts';
import {
  type Group,
  type MeasuredCell,
  groupBySubject,
  medianLoad,
  groupCells,
  formatLoad,
  loadSize,
  formatLoadShort,
  summarizeCells,
  identifySeries,
} from './cells.ts';
import { buildCostCharts } from './cost-charts.ts';
import type { Summary } from './summary.ts';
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
  const sections = [
    ...groupCells(measured).map((group, at) => ({
      name: group.name,
      charts: [
        ...throughputLatency(group, at + 1),
        ...distribution(group, at + 1),
        ...buildTimeCharts(group, at + 1),
        ...buildCostCharts(group, at + 1),
      ],
    })),
    { name: 'scaling with nodes', charts: scaling(measured) },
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
function throughputLatency(group: Group, number: number): ChartDefinition[] {
  const subjects = groupBySubject(group.cells);
  if (subjects.every((cells) => cells.length === 1)) return [];
  return (['p99Ms', 'p50Ms'] as const).map((metric) => {
    const quantile = metric === 'p99Ms' ? 'p99' : 'median';
    const series = subjects.map((cells) => buildCurve(cells, metric));
    return {
      name: `throughput-${quantile}-${String(number)}`,
      title: `Throughput and ${quantile} latency as the load grows`,
      subtitle: `${group.name}; labels: ${group.cells[0]?.cell.load.kind === 'open' ? 'offered rate' : 'clients'}; ${explainMarks(series)}`,
      description: `${quantile} latency against throughput. ${subjects.map((cells) => describeCurve(cells, metric)).join(' ')}`,
      xAxis: 'linear',
      xLabel: 'successful operations per second',
      xMax: Math.max(1, ...series.flatMap(({ x }) => x)) * 1.06,
      ...buildLatencyAxis(`${quantile} latency (ms)`, listValues(series)),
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

function buildCurve(cells: readonly MeasuredCell[], metric: LatencyMetric): Series {
  const values = cells.filter((each) => each.throughput !== null && each[metric] !== null);
  const listLatencies = (statistic: keyof Summary): number[] =>
    values.map((each) => roundLatency(each[metric]?.[statistic] ?? 0));
  return {
    ...identifySeries(cells),
    drawn: 'line',
    x: values.map(({ throughput }) => roundValue(throughput?.mean ?? 0)),
    y: listLatencies('mean'),
    low: listLatencies('min'),
    high: listLatencies('max'),
    names: values.map(({ cell, limitedBy }) =>
      limitedBy === null
        ? formatLoad(cell.load)
        : `${formatLoad(cell.load)}, limited by the generator`,
    ),
    nameOf: values.map((_, at) => at),
    pointLabels: values.map(({ cell }) => formatLoadShort(cell.load)),
    limited: values.map(({ limitedBy }) => limitedBy !== null),
  };
}

function describeCurve(cells: readonly MeasuredCell[], metric: LatencyMetric): string {
  const points = cells.map(
    (each) =>
      `${formatLoad(each.cell.load)}: ${String(roundValue(each.throughput?.mean ?? 0))}/s at ${String(roundValue(each[metric]?.mean ?? 0))} ms`,
  );
  return `${identifySeries(cells).label}: ${points.slice(0, 12).join('; ')}.`;
}

/** Builds the chart of latency by percentile, at the median load. */
function distribution(group: Group, number: number): ChartDefinition[] {
  const load = medianLoad(group);
  const cells = group.cells.filter(
    ({ cell, latencies }) => loadSize(cell.load) === load && latencies !== null,
  );
  const [first] = cells;
  if (first === undefined) return [];
  const series = cells.map((measured): Series => {
    const x = listNines(measured.latencies?.count ?? 0);
    const y = x.map((nines) =>
      roundLatency(measured.latencies?.percentileMs(100 - 100 / 10 ** nines) ?? 0),
    );
    return { ...identifySeries([measured]), drawn: 'line', x, y };
  });
  const at = formatLoad(first.cell.load);
  const percentiles = cells.map(({ cell, latencies }) => {
    const format = (percentile: number): string =>
      `${String(latencies?.percentileMs(percentile))} ms`;
    return `${shorten(cell.subject, 40)} median ${format(50)}, p99 ${format(99)}, p99.9 ${format(99.9)}`;
  });
  return [
    buildPercentileChart(series, {
      name: `latency-distribution-${String(number)}`,
      title: `Latency by percentile at ${at}`,
      subtitle: `${group.name}; all rounds combined, measured from each due time`,
      description: `Latency by percentile at ${at}: ${percentiles.join('; ')}.`,
    }),
  ];
}

/** Horizontal offset between subjects, in nodes, so that their intervals do not overlap. */
const subjectOffset = 0.05;

/** Builds charts of each subject's peak throughput by cluster size. */
function scaling(measured: readonly MeasuredCell[]): ChartDefinition[] {
  const withoutNodes = ({ cell }: MeasuredCell): string => {
    const { world, mix, keys, valueBytes, fault, load } = cell;
    return JSON.stringify([world, mix.name, keys, valueBytes, fault, load.kind]);
  };
  return [...Map.groupBy(measured, withoutNodes).values()].flatMap((cells, at) => {
    const sizes = [...new Set(cells.map(({ cell }) => cell.nodes))].sort((a, b) => a - b);
    const [first] = groupCells(cells);
    if (sizes.length < 2 || first === undefined) return [];
    const series = groupBySubject(cells).map((own, index, { length }) =>
      bestBySize(own, sizes, subjectOffset * (index - (length - 1) / 2)),
    );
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
        ...buildRateAxis(series),
        series,
        faults: [],
      },
    ];
  });
}

function bestBySize(
  cells: readonly MeasuredCell[],
  sizes: readonly number[],
  offset: number,
): Series {
  const best = sizes.flatMap((nodes) => {
    const matching = cells.filter(({ cell }) => cell.nodes === nodes);
    const [top] = matching.sort((a, b) => (b.throughput?.mean ?? 0) - (a.throughput?.mean ?? 0));
    return top === undefined ? [] : [top];
  });
  return {
    ...identifySeries(cells),
    drawn: 'line',
    x: best.map(({ cell }) => cell.nodes + offset),
    y: best.map(({ throughput }) => roundValue(throughput?.mean ?? 0)),
    low: best.map(({ throughput }) => throughput?.min ?? null),
    high: best.map(({ throughput }) => throughput?.max ?? null),
    names: best.map(({ cell }) => `${plural(cell.nodes, 'node')} at ${formatLoad(cell.load)}`),
    nameOf: best.map((_, at) => at),
    limited: best.map(({ limitedBy }) => limitedBy !== null),
  };
}
