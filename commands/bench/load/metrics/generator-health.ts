import type { GeneratorHealth } from '../../../../core/run/bench.ts';
import type { ThreadSummary, ThreadHealth } from '../job.ts';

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
  const max = (field: keyof ThreadHealth): number => Math.max(0, ...all.map((each) => each[field]));
  const cpuMs = all.reduce((sum, each) => sum + each.cpuMs, 0);
  const cpuShare = cpuMs / all.reduce((sum, each) => sum + each.wallMs, 0);
  const busyShare = max('busyShare');
  const lateMs = max('lateP99Ms');
  return {
    threads: threads.length,
    cpuShare: rounded(cpuShare),
    cpuPerOperationUs: rounded(operations === 0 ? 0 : (cpuMs * 1000) / operations),
    eventLoopDelayP99Ms: rounded(max('eventLoopDelayP99Ms')),
    busyShare: rounded(busyShare),
    lateP99Ms: rounded(lateMs),
    limitedBy:
      describeOverload(busyShare, cpuShare) ?? (isOpen ? describeLag(lateMs, p50Ms) : null),
  };
}

function describeOverload(busyShare: number, cpuShare: number): string | null {
  if (busyShare < maxBusyFraction) return null;
  const why = cpuShare < busyShare / 2 ? ', mostly waiting for a core' : '';
  return `a thread of the generator was busy for ${(busyShare * 100).toFixed(0)} % of the time${why}`;
}

function describeLag(lateMs: number, p50Ms: number): string | null {
  if (lateMs <= maxDelayFraction * p50Ms) return null;
  return `operations began up to ${lateMs.toFixed(1)} ms late, with a median latency of ${p50Ms.toFixed(1)} ms`;
}

function rounded(value: number): number {
  return Number.isFinite(value) ? Math.round(value * 1000) / 1000 : 0;
}
