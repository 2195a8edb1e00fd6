import type { LinkImpairments } from '../../../core/cluster/cluster.ts';

export type Ending = 'rst' | 'fin';

/** The state of an impaired directed link, shared by all its connections. */
export interface Lane {
  readonly impairments: LinkImpairments;
  /** Whether it delays data. */
  readonly isSlow: boolean;
  /** Returns when data sent now would arrive if nothing else were in flight. */
  arrivalMs(nowMs: number): number;
  /**
   * Reserves bandwidth for these bytes after earlier ones, and returns when the last will have
   * passed.
   */
  occupy(bytes: number, nowMs: number): number;
  /** Decides at random whether the current segment is lost and its connection ends, and how. */
  chooseEnding(): Ending | undefined;
}

/**
 * Creates the delay, bandwidth and reset model that all connections of an impaired directed link
 * share.
 */
export function createLane(impairments: LinkImpairments, sinceMs: number): Lane {
  const {
    delayMs = 0,
    slowMs,
    correlation = 0,
    backlog = 0,
    bytesPerSecond,
    resets = 0,
    closes = 0,
  } = impairments;
  let jitter = Math.random();
  let freeMs = 0;
  return {
    impairments,
    isSlow: delayMs + slowMs + backlog > 0 || bytesPerSecond !== undefined,
    arrivalMs: (nowMs) => {
      jitter = correlation * jitter + (1 - correlation) * Math.random();
      return nowMs + delayMs + slowMs * jitter + backlog * (nowMs - sinceMs);
    },
    occupy: (bytes, nowMs) => {
      if (bytesPerSecond === undefined) return nowMs;
      freeMs = Math.max(nowMs, freeMs) + (1000 * bytes) / bytesPerSecond;
      return freeMs;
    },
    chooseEnding: () => {
      if (Math.random() < resets) return 'rst';
      return Math.random() < closes ? 'fin' : undefined;
    },
  };
}
