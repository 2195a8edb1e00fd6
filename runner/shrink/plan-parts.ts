import type { Plan, PlannedOperation } from '../../core/run/run.ts';
import { type ApiScript, getFault } from '../../core/api/script.ts';

/** Returns a plan's explicit operations, if it has any. */
export function getPlannedOperations({ operations = [] }: Plan): readonly PlannedOperation[] {
  return operations;
}

/** Returns the plan with only these operations, ending when the last of them has timed out. */
export function withOperations(plan: Plan, operations: readonly PlannedOperation[]): Plan {
  const lastMs = Math.ceil(Math.max(0, ...operations.map(({ atNs }) => atNs)) / 1e6);
  const used = new Set(operations.flatMap(({ key }) => key ?? [])).size;
  // Transactions have no key, and their checker may rely on the number of keys.
  const keys = used === 0 ? plan.keys : Math.min(plan.keys, used);
  const timeMs = Math.min(plan.timeMs, lastMs + plan.timeoutMs);
  const faults = plan.faults.filter(({ atMs }) => atMs < timeMs);
  return withFaults({ ...plan, operations, keys, timeMs }, faults);
}

/** Replaces a plan's faults, and drops the nemeses that no longer have any. */
export function withFaults(plan: Plan, faults: Plan['faults']): Plan {
  const kinds = new Set(faults.map(({ kind }) => kind));
  const nemesis = plan.nemesis.filter((name) => kinds.has(name.split(':')[0] ?? name));
  return { ...plan, faults, nemesis };
}

/** Returns a plan that performs these steps, and generates none. */
export function withScript(plan: Plan, script: ApiScript): Plan {
  const faults = script.steps.flatMap((step) => getFault(step) ?? []);
  return { ...withFaults(plan, faults), script };
}
