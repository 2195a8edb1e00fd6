import type { MetricUnit } from '../../../core/run/comparison.ts';
import { quantiles } from '../../../reports/benchmark/round-metrics.ts';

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
}

/** Histograms keep three significant digits. */
const histogramResolution = 0.002;

const cost: MetricSpec = {
  unit: '',
  better: 'lower',
  effect: 'ratio',
  resolution: histogramResolution,
};
const time: MetricSpec = { ...cost, unit: 'ms' };

export const metricSpecs: Readonly<Record<string, MetricSpec>> = {
  /** Successful operations per second. */
  throughput: { unit: '/s', better: 'higher', effect: 'ratio', resolution: histogramResolution },
  p50: time,
  p90: time,
  p99: time,
  'p99.9': time,
  max: time,
  mean: time,
  /** The operations that were errors, or were due but never sent. */
  errors: { unit: '%', better: 'lower', effect: 'difference', resolution: 0.05 },
  /** The longest period without a success after a fault. */
  withoutService: time,
  /** From a fault until throughput recovers to 90 %. */
  recovery: time,
  // These four are the totals of all nodes, per operation.
  serverCpu: time,
  messages: cost,
  bytes: { ...cost, unit: 'B' },
  fsyncs: cost,
  /** Per round. */
  elections: { unit: '', better: 'lower', effect: 'difference', resolution: 0.05 },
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

/** Returns whether a metric is a speed, which a saturated load generator distorts. */
export function isSpeed(name: string): boolean {
  return name !== 'serverCpu' && ['/s', 'ms'].includes(findMetric(name)?.unit ?? '');
}

/** Lists the accepted metric names for error messages. */
export function formatMetricNames(): string {
  return `${Object.keys(metricSpecs).join(', ')}, or a per-operation percentile such as read.p99`;
}
