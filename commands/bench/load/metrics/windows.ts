import type { BenchWindow } from '../../../../core/run/bench.ts';
import { sortByWindow } from '../../../../reports/charts/windows.ts';
import { type Columns, isCounted, isErrorAt, isOk } from '../../../../results/op-log/columns.ts';
import { getLatencyNs, isTimeout } from './measurement.ts';

export interface WindowOptions {
  /** Start of the round on the columns' clock. */
  readonly fromNs: number;
  readonly windowMs: number;
  readonly count: number;
  /** The clients' timeout. Default: a timeout counts as the time until it was reported. */
  readonly timeoutMs?: number;
}

/**
 * Summarizes the operations that completed in each time window. Incomplete operations are ignored.
 */
export function buildWindows(
  columns: Columns,
  { fromNs, windowMs, count, timeoutMs = 0 }: WindowOptions,
): readonly BenchWindow[] {
  const errors = new Uint32Array(count);
  const windowAt = (at: number): number =>
    Math.floor(((columns.endNs[at] ?? Infinity) - fromNs) / 1e6 / windowMs);
  eachCounted(columns, (at) => {
    const window = windowAt(at);
    if (window < 0 || window >= count) return;
    if (!isOk(columns, at) && isErrorAt(columns, at)) errors[window] = (errors[window] ?? 0) + 1;
  });
  const sortLatencies = (includes: (columns: Columns, at: number) => boolean) =>
    sortByWindow(
      columns.count,
      count,
      (at) => (isCounted(columns, at) && includes(columns, at) ? windowAt(at) : -1),
      (at) => getLatencyNs(columns, at, timeoutMs) / 1e6,
    );
  const timeouts = sortLatencies(isTimeout);
  return sortLatencies(isOk).map((sorted, window) => {
    const timedOut = timeouts[window] ?? [];
    const p99Ms = quantile(sorted, 0.99);
    return {
      atMs: window * windowMs,
      ok: sorted.length,
      errors: errors[window] ?? 0,
      p50Ms: quantile(sorted, 0.5),
      p99Ms,
      ...(timedOut.length > 0 && {
        p99WithTimeoutsMs: Math.max(
          p99Ms,
          quantile(Float64Array.from([...sorted, ...timedOut]).sort(), 0.99),
        ),
      }),
    };
  });
}

/** Returns the nearest-rank quantile, or 0 for an empty array. */
function quantile(sorted: Float64Array, fraction: number): number {
  const value = sorted[Math.max(0, Math.ceil(fraction * sorted.length) - 1)] ?? 0;
  return Math.round(value * 1000) / 1000;
}

function eachCounted(columns: Columns, visit: (at: number) => void): void {
  for (let at = 0; at < columns.count; at++) if (isCounted(columns, at)) visit(at);
}

/** Returns the sorted completion times (ms) of the successful operations from `afterMs` on. */
export function listSuccessTimes(columns: Columns, fromNs: number, afterMs: number): Float64Array {
  const ends: number[] = [];
  eachCounted(columns, (at) => {
    const endMs = ((columns.endNs[at] ?? Infinity) - fromNs) / 1e6;
    if (isOk(columns, at) && endMs >= afterMs) ends.push(endMs);
  });
  return Float64Array.from(ends).sort();
}
