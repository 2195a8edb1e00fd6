/**
 * Decides whether a write blocks the event loop or runs in the thread pool. The handover to the
 * pool costs as much CPU as a synced write to a fast disk. But a blocked node sends no heartbeats,
 * so it blocks only while writes are frequent and short.
 */
export interface WritePolicy {
  /** Records the start of a write, and returns whether it should block. */
  shouldBlock(nowMs: number): boolean;
  /** Records the end of a write that blocked. */
  recordBlocked(nowMs: number): void;
}

/** Limits on moving averages: the time between writes, and the duration of a blocking write. */
const maxIntervalMs = 10;
const maxDurationMs = 2;

/** The weight of the newest sample in a moving average. */
const weight = 1 / 32;

/** A longer pause counts as this long, so that a busy node does not remember it for long. */
const idleIntervalMs = 100;

/** How long all writes use the pool after the disk was slow. */
const backoffMs = 1000;

/** Creates the policy of one disk, which starts with the thread pool. */
export function createWritePolicy(): WritePolicy {
  let startedMs = -Infinity;
  let meanIntervalMs = idleIntervalMs;
  let meanDurationMs = 0;
  let backoffUntilMs = -Infinity;
  return {
    shouldBlock(nowMs) {
      meanIntervalMs += weight * (Math.min(nowMs - startedMs, idleIntervalMs) - meanIntervalMs);
      startedMs = nowMs;
      return meanIntervalMs <= maxIntervalMs && nowMs >= backoffUntilMs;
    },
    recordBlocked(nowMs) {
      meanDurationMs += weight * (nowMs - startedMs - meanDurationMs);
      if (meanDurationMs <= maxDurationMs) return;
      meanDurationMs = maxDurationMs / 2;
      backoffUntilMs = nowMs + backoffMs;
    },
  };
}
