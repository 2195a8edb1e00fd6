// A request that timed out took at least the timeout. Leaving it out would make a system that hangs
// look faster than one that is slow, so every figure that judges a system counts it.
import type { LatencyStats, OpStats, TimesWithTimeouts } from './run.ts';

export type LatencyFigure = Exclude<keyof LatencyStats, 'lowerBoundFrom'>;

/** A client's timer may fire a little before the time that was recorded for it. */
const minTimeoutShare = 0.9;

/**
 * Whether a timeout was reported before the client's own had passed, as by a response with the status 504.
 * It took the time that the client waited. Like any error, it must not make a system look faster, so it
 * counts only for the figures that it raises.
 */
export function isEarlyTimeout(waitedMs: number, timeoutMs: number): boolean {
  return waitedMs < minTimeoutShare * timeoutMs;
}

/** Returns the service time of an operation that ended with the reason `timeout`. */
export function getTimedOutMs(waitedMs: number, timeoutMs: number): number {
  return isEarlyTimeout(waitedMs, timeoutMs) ? waitedMs : Math.max(waitedMs, timeoutMs);
}

/** Returns the times of the operations that succeeded or timed out. */
export function getTimes(
  stats: Pick<OpStats, 'latencyMs' | 'serviceTimeMs' | 'withTimeouts'>,
): TimesWithTimeouts {
  return stats.withTimeouts ?? stats;
}

/**
 * Returns whether a percentile or the maximum falls among the timeouts. The mean never does: it
 * counts each timeout as the time that the client waited, or one timeout would leave it undecided.
 */
export function isLowerBound(latency: LatencyStats, figure: LatencyFigure): boolean {
  return figure !== 'mean' && latency[figure] >= (latency.lowerBoundFrom ?? Infinity);
}
