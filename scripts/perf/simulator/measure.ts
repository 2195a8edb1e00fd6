import { simulate } from '../../../api/run/simulate.ts';
import type { Plan } from '../../../core/run.ts';
import { median } from '../statistics.ts';

/** The median cost of a run. CPU time covers all threads of this process. */
export interface RunCost {
  readonly runs: number;
  readonly cpuMs: number;
  readonly minCpuMs: number;
  readonly events: number;
  readonly operations: number;
  readonly virtualMs: number;
}

/**
 * Simulates the plans in sequence, and returns the median CPU time, event count, operation count
 * and virtual time per run. The first `warmUp` runs are not counted.
 */
export async function measure(plans: readonly Plan[], warmUp: number): Promise<RunCost> {
  const samples = [];
  for (const plan of plans) samples.push(await measureRun(plan));
  const counted = samples.slice(warmUp);
  const middle = (of: (sample: Sample) => number): number => median(counted.map(of));
  return {
    runs: counted.length,
    cpuMs: middle(({ cpuMs }) => cpuMs),
    minCpuMs: Math.min(...counted.map(({ cpuMs }) => cpuMs)),
    events: middle(({ events }) => events),
    operations: middle(({ operations }) => operations),
    virtualMs: middle(({ virtualMs }) => virtualMs),
  };
}

/** Returns the simulated events per second of CPU time. */
export function eventsPerSecond({ events, cpuMs }: RunCost): number {
  return (1000 * events) / cpuMs;
}

interface Sample {
  readonly cpuMs: number;
  readonly events: number;
  readonly operations: number;
  readonly virtualMs: number;
}

async function measureRun(plan: Plan): Promise<Sample> {
  const before = process.cpuUsage();
  const { results, events, virtualNs } = await simulate(plan);
  const { user, system } = process.cpuUsage(before);
  const { ok, fail, info } = results.stats.counts;
  return {
    cpuMs: (user + system) / 1000,
    events,
    virtualMs: virtualNs / 1e6,
    operations: ok + fail + info,
  };
}
