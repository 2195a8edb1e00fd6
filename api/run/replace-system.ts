import type { Plan } from '../../core/run.ts';
import { UsageError } from '../failure.ts';
import { findSystem } from '../registry/find-system.ts';
import { supportsWorkload } from '../registry/workload-support.ts';
import { getWorkload } from '../registry/parts.ts';
import { resolveSettings } from './settings.ts';

/**
 * Replaces the system of a saved plan with the one that `--system` names. Throws `UsageError` if
 * that system cannot run the plan.
 */
export async function replaceSystem(plan: Plan, name: string): Promise<Plan> {
  const system = await findSystem(name);
  if (!supportsWorkload(system, getWorkload(plan.workload, system))) {
    throw new UsageError(
      `expected a --system that supports the run's workload "${plan.workload}", got ${name}, which has ${system.driver.operations.join(', ')}`,
    );
  }
  const { systemFile: saved, ...rest } = plan;
  // The saved hash lets a replay report that the file differs from the one that the run used.
  const systemFile = system.file && { ...system.file, ...(saved && { sha256: saved.sha256 }) };
  return {
    ...rest,
    system: system.name,
    ...(systemFile && { systemFile }),
    settings: resolveSettings(system, Object.entries(plan.settings)),
  };
}
