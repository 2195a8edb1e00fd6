import type { MetricUnit } from '../../reports/comparison/comparison.ts';

/** The definition of a metric. */
export interface MetricSpec {
  readonly unit: MetricUnit;
  readonly better: 'higher' | 'lower';
  /**
   * Percentages and counts that can be 0 are compared by difference, all other metrics by ratio.
   */
  readonly effect: 'ratio' | 'difference';
  /**
   * Measurement resolution, as a fraction (ratio) or in the metric's unit (difference). Smaller
   * changes are noise.
   */
  readonly resolution: number;
  readonly summary: string;
}

/** Histograms keep three significant digits. */
const histogramResolution = 0.002;

const cost = (summary: string, unit: MetricUnit = ''): MetricSpec => ({
  unit,
  better: 'lower',
  effect: 'ratio',
  resolution: histogramResolution,
  summary,
});

const latency = (summary: string): MetricSpec => cost(summary, 'ms');

export const metricSpecs: Readonly<Record<string, MetricSpec>> = {
  throughput: {
    unit: '/s',
    better: 'higher',
    effect: 'ratio',
    resolution: histogramResolution,
    summary: 'successful operations per second',
  },
  p50: latency('median latency'),
  p90: latency('latency at the 90th percentile'),
  p99: latency('latency at the 99th percentile'),
  'p99.9': latency('latency at the 99.9th percentile'),
  max: latency('the slowest operation'),
  mean: latency('mean latency'),
  errors: {
    unit: '%',
    better: 'lower',
    effect: 'difference',
    resolution: 0.05,
    summary: 'percentage of operations that were errors, or were due but never sent',
  },
  withoutService: latency('longest period without a success after a fault'),
  recovery: latency('time from a fault until throughput recovers to 90 %'),
  serverCpu: cost('CPU time of all nodes per operation', 'ms'),
  messages: cost('messages between nodes per operation'),
  bytes: cost('bytes between nodes per operation', 'B'),
  fsyncs: cost('fsyncs per operation'),
  elections: {
    unit: '',
    better: 'lower',
    effect: 'difference',
    resolution: 0.05,
    summary: 'elections per round',
  },
};

/** Metrics compared by default. */
export const defaultMetrics: readonly string[] = [
  'throughput',
  'p50',
  'p99',
  'errors',
  'serverCpu',
  'withoutService',
  'recovery',
];

/** Looks up a metric such as `p99`, or a per-operation metric such as `read.p99`. */
export function findMetric(name: string): MetricSpec | undefined {
  if (Object.hasOwn(metricSpecs, name)) return metricSpecs[name];
  const [, figure = ''] = /^[a-z][\w-]*\.(.+)$/u.exec(name) ?? [];
  return Object.hasOwn(quantiles, figure) ? metricSpecs[figure] : undefined;
}

/** Returns whether a metric is compared by ratio rather than by difference. */
export function isRatio(name: string): boolean {
  return findMetric(name)?.effect === 'ratio';
}

/** The latency percentiles that are available per operation type. */
export const quantiles = { p50: 50, p90: 90, p99: 99, 'p99.9': 99.9 } as const;

/** Lists the accepted metric names for error messages. */
export function formatMetricNames(): string {
  return `${Object.keys(metricSpecs).join(', ')}, or a per-operation percentile such as read.p99`;
}
