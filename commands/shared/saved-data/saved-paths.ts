import { realpathSync } from 'node:fs';
import { relative, resolve } from 'node:path';
import type { Plan } from '../../../core/run/run.ts';
import type { Workload } from '../../../core/workload/workload.ts';
import { workloads } from '../../../plan/registry/workloads.ts';
import { UsageError } from '../../../core/failure.ts';
import { findSystem } from '../../../plan/registry/find-system.ts';
import { findPlannedWorkload, getWorkload } from '../../../plan/registry/parts.ts';
import { supportsWorkload } from '../../../plan/registry/workload-support.ts';
import { getCurrentProject } from './project.ts';
import { type Origin, admitSystem, admitSystemFile, findOwnFile } from './trust.ts';
import { resolveSettings } from '../../../plan/settings.ts';

/** A plan as `test.json` stores it, which has no path that is specific to one checkout. */
export interface PortablePlan {
  /**
   * Its paths are relative to the project, or absolute. Only `admitPlan` makes a
   * plan that was read from a file safe to load.
   */
  readonly plan: Plan;
  /** The project's directory, relative to the run's. Absent if the plan has no relative path. */
  readonly projectDirectory?: string;
}

/**
 * Makes the file paths of a plan relative to the current project's root, and records where that
 * root is relative to the run's directory.
 */
export function makePortable(plan: Plan, runDirectory: string): PortablePlan {
  const { systemFile, nemesisFile } = plan;
  if (systemFile === undefined && nemesisFile === undefined) return { plan };
  const project = getCurrentProject();
  return {
    plan: {
      ...plan,
      ...(systemFile && {
        systemFile: { ...systemFile, path: relative(project, systemFile.path) },
      }),
      ...(nemesisFile !== undefined && { nemesisFile: relative(project, nemesisFile) }),
    },
    projectDirectory: relative(realpathSync(runDirectory), project),
  };
}

/**
 * Returns a saved plan with absolute paths, and with a system that may be loaded: the one that the
 * user named, or else the saved one. Throws `UsageError` if that cannot be trusted.
 */
export async function admitPlan(
  { plan: saved, projectDirectory }: PortablePlan,
  origin: Origin,
  named: string | undefined,
): Promise<Plan> {
  const { systemFile, nemesisFile } = saved;
  const base = origin.isLocal
    ? resolve(...origin.directories, projectDirectory ?? '')
    : getCurrentProject();
  // The schedule is not read again, since the plan lists its faults. Only `reproduce` names it.
  const plan =
    nemesisFile === undefined
      ? saved
      : { ...saved, nemesisFile: findOwnFile(nemesisFile, origin) ?? resolve(base, nemesisFile) };
  if (named !== undefined) return await replaceSystem(plan, named);
  if (systemFile?.path === undefined) return { ...plan, system: admitSystem(plan.system, origin) };
  const path = admitSystemFile(systemFile.path, origin, base);
  return { ...plan, systemFile: { ...systemFile, path } };
}

/** Finds the workload of a saved plan. The saved system is needed only if it defines the workload. */
export async function findSavedWorkload(
  saved: PortablePlan,
  origin: Origin,
  named: string | undefined,
): Promise<{ readonly plan: Plan; readonly workload: Workload }> {
  const needsNoSystem = named === undefined && Object.hasOwn(workloads, saved.plan.workload);
  const plan = needsNoSystem ? saved.plan : await admitPlan(saved, origin, named);
  return { plan, workload: await findPlannedWorkload(plan) };
}

/**
 * Replaces the system of a saved plan with the one that `--system` names. Throws `UsageError` if
 * that system cannot run the plan.
 */
async function replaceSystem(plan: Plan, name: string): Promise<Plan> {
  const system = await findSystem(name);
  if (!supportsWorkload(system, getWorkload(plan.workload, system), { isNamed: true })) {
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
