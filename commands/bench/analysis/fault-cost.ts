import type { BenchWindow, FaultCost } from '../../../core/run/bench.ts';

/** An injected fault. Times are milliseconds since the start of the round. */
export type InjectedFault = Pick<FaultCost, 'kind' | 'summary' | 'targets' | 'beginMs' | 'endMs'>;

export interface FaultCostOptions {
  readonly windows: readonly BenchWindow[];
  readonly windowMs: number;
  /** Start of the period that defines the pre-fault throughput. */
  readonly warmUpMs: number;
  /**
   * Sorted completion times of the successful operations after the injection, in milliseconds since
   * the start of the round.
   */
  readonly successesMs: Float64Array;
  readonly roundMs: number;
}

/** Throughput has recovered when it reaches this fraction of its pre-fault value. */
export const recoveryFraction = 0.9;
/** Throughput is averaged over this period, so that a brief spike does not count as recovery. */
const recoveredForMs = 500;

/** Measures the outage, recovery time and errors that clients saw because of a fault. */
export function measureFaultCost(fault: InjectedFault, options: FaultCostOptions): FaultCost {
  const { windows, windowMs } = options;
  const recoveredAtMs = findRecoveryTime(fault, options);
  const untilMs = recoveredAtMs ?? options.roundMs;
  const errors = windows
    .filter(({ atMs }) => atMs + windowMs > fault.beginMs && atMs < untilMs)
    .reduce((sum, each) => sum + each.errors, 0);
  return {
    ...fault,
    withoutServiceMs: longestGap(fault.beginMs, options),
    recoveredAfterMs: recoveredAtMs === null ? null : recoveredAtMs - fault.beginMs,
    errors,
  };
}

/** Returns the longest gap between successes, from the injection to the end of the round. */
function longestGap(beginMs: number, { successesMs, roundMs }: FaultCostOptions): number {
  let last = beginMs;
  let longest = 0;
  for (const atMs of successesMs) {
    if (atMs <= beginMs) continue;
    if (atMs > roundMs) break;
    longest = Math.max(longest, atMs - last);
    last = atMs;
  }
  return Math.round(Math.max(longest, roundMs - last));
}

/**
 * Returns the time at which throughput recovered for half a second, or `null` if it never did. The
 * search starts at the injection, so a fault that never lowers throughput has a recovery time of
 * zero. Throughput may drop repeatedly while the fault is active; the end of the last such drop
 * counts.
 */
function findRecoveryTime(
  { beginMs, endMs }: InjectedFault,
  { windows, windowMs, warmUpMs }: FaultCostOptions,
): number | null {
  const before = windows.filter(({ atMs }) => atMs >= warmUpMs && atMs + windowMs <= beginMs);
  if (before.length === 0) return null;
  const wanted = recoveryFraction * (before.reduce((sum, { ok }) => sum + ok, 0) / before.length);
  const needed = Math.max(1, Math.round(recoveredForMs / windowMs));
  const isGood = (from: number): boolean => {
    const span = windows.slice(from, from + needed);
    return span.length === needed && span.reduce((sum, { ok }) => sum + ok, 0) / needed >= wanted;
  };
  const first = windows.findIndex(({ atMs }) => atMs + windowMs > beginMs);
  let recovered: number | null = null;
  let isDown = false;
  for (let at = first; at >= 0 && at + needed <= windows.length; at++) {
    const atMs = windows[at]?.atMs ?? 0;
    if (!isGood(at)) {
      if (atMs <= endMs || isDown) {
        isDown = true;
        recovered = null;
      }
      continue;
    }
    if (recovered !== null && !isDown) continue;
    recovered = recovered === null && !isDown ? beginMs : firstGoodWindow(windows, at, wanted).atMs;
    isDown = false;
  }
  return recovered === null ? null : Math.max(beginMs, recovered);
}

/**
 * Finds the first window that reaches the target. A span with a good average may start with low
 * windows.
 */
function firstGoodWindow(
  windows: readonly BenchWindow[],
  from: number,
  wanted: number,
): BenchWindow {
  const found = windows.slice(from).find(({ ok }) => ok >= wanted);
  return found ?? (windows[from] as BenchWindow);
}
