import { type ApiScript, getFault } from './script.ts';
import type { Plan } from '../core/run/run.ts';
import { withFaults } from '../runner/shrink/plan-parts.ts';

/** Returns a plan of the workload `api` that performs these steps, and generates none. */
export function withScript(plan: Plan, script: ApiScript): Plan {
  const faults = script.steps.flatMap((step) => getFault(step) ?? []);
  return { ...withFaults(plan, faults), script };
}
