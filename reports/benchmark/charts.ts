import type { Bench } from '../../core/run/bench.ts';
import { roundLatency, listValues, buildLatencyAxis, needsLogScale } from '../charts/axes.ts';
import { listNines, buildPercentileChart, describeSeries } from '../charts/overlays.ts';
import { type ChartDefinition, type Series, roundValue } from '../charts/definition.ts';
import { shorten } from '../../core/visible-text.ts';
import { rate } from '../format.ts';
import {
  type Group,
  type MeasuredCell,
  groupBySubject,
  chooseLeadGroup,
  selectKeyCells,
  groupCells,
  formatLoad,
  formatLoadShort,
  summarizeCells,
  identifySeries,
} from './cells.ts';
import {
  buildLoadCharts,
  buildRegionCharts,
  buildSweepCharts,
  buildOutageChart,
  explainMarks,
  explainTimeouts,
} from './dimension-charts.ts';
import type { Statistic } from './summary.ts';
import { buildTimeCharts } from './time-charts.ts';

/** A benchmark with many parameters would otherwise spend minutes on its charts. */
const maxCharts = 120;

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

/**
 * Builds all charts of a benchmark. The first section has the two that a report starts with: latency
 * against throughput, and the chart of the most telling dimension.
 */
export function buildBenchCharts(bench: Bench): BenchCharts {
  const measured = summarizeCells(bench);
  const details = groupCells(measured).map((group) => ({
    name: group.name,
    charts: [
      buildCurveChart(group, 'p50Ms'),
      ...buildRegionCharts(group),
      ...buildLoadCharts(group),
      buildOutageChart(group),
      buildCurveChart(group, 'p99Ms'),
      distribution(group),
      ...buildTimeCharts(group),
    ].flat(),
  }));
  const sweeps = buildSweepCharts(measured);
  const leadName = chooseLeadGroup(measured).name;
  const own = details.find(({ name }) => name === leadName)?.charts ?? [];
  const lead = [own.shift(), sweeps.shift() ?? own.shift()].filter((each) => each !== undefined);
  const sections = [
    { name: leadName, charts: lead },
    { name: 'by parameter', charts: sweeps },
    ...details,
  ];
  let room = maxCharts;
  const kept = sections.map(({ name, charts }) => {
    const included = charts.slice(0, room);
    room -= included.length;
    return { name, charts: included };
  });
  const all = sections.reduce((sum, { charts }) => sum + charts.length, 0);
  const omitted = Math.max(0, all - maxCharts);
  return { sections: kept.filter(({ charts }) => charts.length > 0), omitted };
}

/** Builds a hockey-stick chart: as the load grows, throughput saturates and latency rises. */
function buildCurveChart(group: Group, metric: LatencyMetric): ChartDefinition {
  const quantile = metric === 'p99Ms' ? 'p99' : 'median';
  const series = groupBySubject(group.cells).map((cells) => buildCurve(cells, metric));
  const rates = series.flatMap(({ x }) => x);
  const latencies = listValues(series);
  const loads = new Set(group.cells.map(({ cell }) => formatLoad(cell.load)));
  const maxRate = Math.max(1, ...rates);
  const minRate = Math.min(maxRate, ...rates);
  return {
    name: `${quantile}-latency-by-throughput${group.suffix}`,
    title: `${metric === 'p99Ms' ? 'p99' : 'Median'} latency against throughput`,
    subtitle: `${group.name}; ${shorten([...loads].join(', '), 80)}; ${explainMarks(series)}${explainTimeouts(group.cells.some((each) => each[metric]?.isLowerBound))}`,
    description: `${quantile} latency in ms against throughput. ${describeSeries(series, rate)}`,
    xLabel: 'successful operations per second',
    ...(needsLogScale(rates)
      ? { xAxis: 'logarithmic', xMin: minRate / 1.3, xMax: maxRate * 1.3 }
      : { xAxis: 'linear', xMin: loads.size > 1 ? 0 : minRate * 0.8, xMax: maxRate * 1.1 }),
    ...buildLatencyAxis(`${quantile} latency (ms)`, latencies),
    ...(!needsLogScale(latencies) && {
      yScale: 'linear',
      yMin: 0,
      yMax: 1.1 * Math.max(0, ...latencies),
    }),
    series,
    faults: [],
  };
}

type LatencyMetric = 'p50Ms' | 'p99Ms';

function buildCurve(cells: readonly MeasuredCell[], metric: LatencyMetric): Series {
  const values = cells.filter((each) => each[metric] !== null);
  const loads = values.map(({ cell }) => formatLoadShort(cell.load));
  const listLatencies = (statistic: Statistic): number[] =>
    values.map((each) => roundLatency(each[metric]?.[statistic] ?? 0));
  return {
    ...identifySeries(cells),
    drawn: 'line',
    x: values.map(({ throughput }) => roundValue(throughput?.mean ?? 0)),
    y: listLatencies('mean'),
    low: listLatencies('min'),
    high: listLatencies('max'),
    names: values.map(
      (each) =>
        formatLoad(each.cell.load) +
        (each.limitedBy ? ', limited' : '') +
        (each[metric]?.isLowerBound ? ', timed out' : ''),
    ),
    nameOf: values.map((_, at) => at),
    pointLabels: cells.length > 1 ? loads : [identifySeries(cells).label],
    limited: values.map(({ limitedBy }) => limitedBy !== null),
  };
}

/** Builds the chart of latency by percentile, at the median load. */
function distribution(group: Group): ChartDefinition | [] {
  const cells = selectKeyCells(group).filter(({ latencies }) => latencies !== null);
  const [first] = cells;
  if (first === undefined) return [];
  const series = cells.map((measured): Series => {
    const x = listNines(measured.latencies?.count ?? 0);
    const y = x.map((nines) =>
      roundLatency(measured.latencies?.percentileMs(100 - 100 / 10 ** nines) ?? 0),
    );
    return { ...identifySeries([measured]), drawn: 'line', x, y };
  });
  const origin = first.cell.load.kind === 'open' ? ', measured from each due time' : '';
  return buildPercentileChart(series, {
    name: `latency-by-percentile${group.suffix}`,
    title: `Latency by percentile at ${formatLoad(first.cell.load)}`,
    subtitle: `${group.name}; all rounds combined${origin}${explainTimeouts(cells.some(({ latencies }) => Number.isFinite(latencies?.lowerBoundFromMs)))}`,
  });
}
