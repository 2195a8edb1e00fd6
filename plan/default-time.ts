import type { Plan } from '../core/run/run.ts';

export const defaultTimeMs = 30_000;

/** A longer run measures the system without faults for longer. */
const quietShare = 1 / 20;
const maxQuietMs = 10_000;

/** Only the default faults on real nodes force a failover or restart all nodes, unless a schedule does. */
export function hasDefaultFaults(
  plan: Pick<Plan, 'fullRestart' | 'faults' | 'nemesisFile' | 'nemesisSchedule'>,
): boolean {
  if ((plan.nemesisFile ?? plan.nemesisSchedule) !== undefined) return false;
  return plan.fullRestart === true || plan.faults.some(({ until }) => until === 'failover');
}

/** Plans how long the recovery from the default faults measures the system. A short run has no time for that. */
export function planQuietLoad(
  plan: Parameters<typeof hasDefaultFaults>[0] & Pick<Plan, 'timeMs'>,
): Pick<Plan, 'quietMs'> {
  if (!hasDefaultFaults(plan) || plan.timeMs < defaultTimeMs) return {};
  return { quietMs: Math.min(maxQuietMs, Math.round(quietShare * plan.timeMs)) };
}
