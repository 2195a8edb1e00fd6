// The axes that the charts of runs, benchmarks and comparisons share.
import { findMax, findMin } from '../../core/collections/arrays.ts';
import { type ChartDefinition, type Series, roundValue } from './definition.ts';

export type YAxis = Pick<ChartDefinition, 'yLabel' | 'yUnit' | 'yScale' | 'yMin' | 'yMax'>;

/** Smaller latencies are drawn at one microsecond, because a logarithmic scale has no zero. */
export const floorMs = 0.001;

/** Converts a latency to the value that a chart draws. */
export function roundLatency(latencyMs: number): number {
  return roundValue(Math.max(latencyMs, floorMs));
}

/** Returns the nearest-rank quantile of latencies as a chart draws it, or `null` if there are none. */
export function findQuantile(sortedMs: Float64Array, fraction: number): number | null {
  const latencyMs = sortedMs[Math.max(0, Math.ceil(fraction * sortedMs.length) - 1)];
  return latencyMs === undefined ? null : roundLatency(latencyMs);
}

/** Lists the heights of all points and error bars. */
export function listValues(series: readonly Series[]): number[] {
  return series
    .flatMap(({ y, low = [], high = [] }) => [...y, ...low, ...high])
    .filter((value) => value !== null);
}

/** Builds a logarithmic axis that contains the latencies, rounded outward to thirds of a decade. */
export function buildLatencyAxis(yLabel: string, latenciesMs: readonly number[]): YAxis {
  const axis = { yLabel, yUnit: 'ms', yScale: 'logarithmic' } as const;
  if (latenciesMs.length === 0) return { ...axis, yMin: 0.1, yMax: 1000 };
  const low = Math.floor(Math.log10(Math.max(findMin(latenciesMs), floorMs) * 0.95) * 3) / 3;
  // With less room, the marks of requests that took the default timeout of 2 s would be cut in half.
  const high = Math.ceil(Math.log10(Math.max(findMax(latenciesMs), floorMs) * 1.15) * 3) / 3;
  return { ...axis, yMin: 10 ** low, yMax: 10 ** Math.max(high, low + 1) };
}

/** Builds a linear axis of operations per second, from zero. */
export function buildRateAxis(
  series: readonly Series[],
  yLabel = 'successful operations per second',
): YAxis {
  const yMax = Math.max(1, findMax(listValues(series))) * 1.08;
  return { yLabel, yUnit: 'ops/s', yScale: 'linear', yMin: 0, yMax };
}

/** Returns whether a linear axis would crowd the small values. A logarithmic one has no zero. */
export function needsLogScale(values: readonly number[]): boolean {
  return findMin(values) > 0 && findMax(values) > 20 * findMin(values);
}
