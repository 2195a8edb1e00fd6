import { type ReportInput, hasStatusSamples } from '../records.ts';
import { rolesChart } from '../roles/roles.ts';
import type { ChartDefinition } from './definition.ts';
import { buildQuantileChart } from './latency-quantiles.ts';
import { buildLatencyChart } from './latency-raw.ts';
import { getChartData } from './chart-data.ts';
import { buildThroughputChart } from './throughput.ts';

const cache = new WeakMap<ReportInput, readonly ChartDefinition[]>();

/** Builds the charts of a run in display order. The result is cached per run. */
export function buildRunCharts(run: ReportInput): readonly ChartDefinition[] {
  const cached = cache.get(run);
  if (cached !== undefined) return cached;
  const subject = getChartData(run);
  const roles = hasStatusSamples(run) ? rolesChart(subject, run.statusSamples) : null;
  const charts = [
    buildThroughputChart(subject),
    buildQuantileChart(subject),
    buildLatencyChart(subject),
    ...(roles === null ? [] : [roles]),
  ];
  cache.set(run, charts);
  return charts;
}
