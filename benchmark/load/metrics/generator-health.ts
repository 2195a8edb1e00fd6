import type { GeneratorHealth } from '../../../core/bench.ts';
import type { ThreadSummary } from '../job.ts';

/** A thread that is busy for this fraction of the time may be the bottleneck. */
const maxBusyFraction = 0.9;
/** The largest acceptable send delay, as a fraction of the median latency. */
const maxDelayFraction = 0.25;

export interface HealthOptions {
  readonly operations: number;
  /** Median latency of the successful operations. */
  readonly p50Ms: number;
  readonly isOpen: boolean;
}

/**
 * Summarizes the generator's utilization and decides whether it was the bottleneck. It was if a
 * thread was busy for at least 90 % of the time or, in an open loop, if operations started late by
 * more than a quarter of the median latency.
 */
export function summarizeHealth(
  threads: readonly ThreadSummary[],
  { operations, p50Ms, isOpen }: HealthOptions,
): GeneratorHealth {
  const all = threads.map(({ health }) => health);
  const sum = (of: (each: (typeof all)[number]) => number): number =>
    all.reduce((total, each) => total + of(each), 0);
  const max = (of: (each: (typeof all)[number]) => number): number => Math.max(0, ...all.map(of));
  const cpuMs = sum(({ cpuMs: own }) => own);
  const wallMs = sum(({ wallMs: own }) => own);
  const busyShare = max((each) => each.busyShare);
  const lateMs = max((each) => each.lateP99Ms);
  return {
    threads: threads.length,
    cpuShare: rounded(cpuMs / wallMs),
    cpuPerOperationUs: rounded(operations === 0 ? 0 : (cpuMs * 1000) / operations),
    eventLoopDelayP99Ms: rounded(max((each) => each.eventLoopDelayP99Ms)),
    busyShare: rounded(busyShare),
    lateP99Ms: rounded(lateMs),
    limitedBy: describeBottleneck({ busyShare, cpuShare: cpuMs / wallMs, lateMs, p50Ms, isOpen }),
  };
}

function describeBottleneck(of: {
  busyShare: number;
  cpuShare: number;
  lateMs: number;
  p50Ms: number;
  isOpen: boolean;
}): string | null {
  const { busyShare, cpuShare, lateMs, p50Ms, isOpen } = of;
  if (busyShare >= maxBusyFraction) {
    const why = cpuShare < busyShare / 2 ? ', mostly waiting for a core' : '';
    return `a thread of the generator was busy for ${(busyShare * 100).toFixed(0)} % of the time${why}`;
  }
  if (isOpen && lateMs > maxDelayFraction * p50Ms) {
    return `operations began up to ${lateMs.toFixed(1)} ms late, with a median latency of ${p50Ms.toFixed(1)} ms`;
  }
  return null;
}

function rounded(value: number): number {
  return Number.isFinite(value) ? Math.round(value * 1000) / 1000 : 0;
}
