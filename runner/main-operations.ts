import type { OpGenerator } from '../core/generator.ts';
import type { Plan } from '../core/run.ts';
import type { Workload } from '../core/workload.ts';
import { arrivals, timeLimit } from '../generators/combinators.ts';
import { recorded } from '../generators/recorded.ts';
import type { FaultLoop } from './fault-loop.ts';
import type { Test } from './test.ts';

const leastOvertimeNs = 5e9;
const mostOvertimeNs = 30e9;

/**
 * The main phase's operations: those that the plan lays down, or the workload's own, until the time is
 * over. With a rate the workload's own fall due at Poisson arrivals, whoever is busy.
 *
 * On a busy machine a restart may take so long that a kind of fault has not had its turn by then. The run would prove
 * nothing about it, so it goes on until that fault is over, though not for long.
 */
export function mainOperations(
  { plan, workload, world }: Test,
  faults: Pick<FaultLoop, 'isKindOwed' | 'delayNs'>,
): OpGenerator {
  const endNs = plan.timeMs * 1e6;
  const graceNs = Math.max(endNs / 2, leastOvertimeNs);
  const latestNs = (): number => endNs + Math.min(graceNs + faults.delayNs(), mostOvertimeNs);
  const isRealTime = world.time === undefined;
  const end = (): number => (isRealTime && faults.isKindOwed() ? latestNs() : endNs);
  return timeLimit(end, plannedOrDrawn(plan, workload));
}

function plannedOrDrawn(plan: Plan, workload: Workload): OpGenerator {
  const { operations, concurrency, rate } = plan;
  if (operations !== undefined) return recorded(operations, concurrency);
  const inner = workload.generator(plan);
  if (rate === 0) return inner;
  return arrivals({ opsPerSecond: rate, poisson: true, startNs: 0, inner });
}
