import type { Plan } from '../../core/run/run.ts';
import type { System } from '../../core/system/system.ts';

export const defaultTimeMs = 30_000;

/** The default faults wait this long, while the run warms up and measures the system without them. */
export const leadInMs = 15_000;

/** Only the default faults on real nodes force a failover or restart all nodes, unless a schedule does. */
export function hasDefaultFaults(
  plan: Pick<Plan, 'fullRestart' | 'faults' | 'nemesisFile' | 'nemesisSchedule'>,
): boolean {
  if ((plan.nemesisFile ?? plan.nemesisSchedule) !== undefined) return false;
  return plan.fullRestart === true || plan.faults.some(({ until }) => until === 'failover');
}

/** A limit or a user's generator could end the workload before the first fault, so it gets no lead-in. */
export function isEndless(
  { workload, ops }: Pick<Plan, 'workload' | 'ops'>,
  system: System,
): boolean {
  const custom = system.extensions?.workloads?.find(({ name }) => name === workload);
  return ops === 0 && custom?.generator === undefined;
}

/** Whether a plan lasts as long as it would without `--time`. */
export function hasDefaultTime(plan: Plan, system: System): boolean {
  const hasLeadIn = hasDefaultFaults(plan) && isEndless(plan, system);
  return plan.timeMs === defaultTimeMs + (hasLeadIn ? leadInMs : 0);
}
