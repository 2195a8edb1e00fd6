import { existsSync } from 'node:fs';
import type { CompleteNemesis } from '../../core/faults/complete-nemesis.ts';
import type { Plan } from '../../core/run/run.ts';
import type { System } from '../../core/system/system.ts';
import type { Workload } from '../../core/workload/workload.ts';
import { nemeses } from '../../nemesis/index.ts';
import { workloads } from './workloads.ts';
import { createCustomWorkload } from '../../workloads/custom-workload.ts';
import { UsageError } from '../../core/failure.ts';
import { lookUp } from '../../core/collections/lookup.ts';
import { findSystem, getBundledSystem } from './find-system.ts';
import { adaptToWorkload, supportsWorkload } from './workload-support.ts';
import { withStatedGuarantee } from './stated-guarantee.ts';

/**
 * The workload and system of a plan. They are resolved once per run, since they may come from a
 * file or be passed as values.
 */
export interface Parts {
  readonly workload: Workload;
  readonly system: System;
}

/** Resolves a bundled workload and system by name. */
export function getBundledParts(workload: string, system: string): Parts {
  return resolveParts(workload, getBundledSystem(system));
}

/**
 * Resolves the workload and system of a plan that was made by an earlier run or in another thread.
 */
export async function loadParts(
  plan: Pick<Plan, 'workload' | 'system' | 'systemFile'>,
): Promise<Parts> {
  return resolveParts(plan.workload, await findPlannedSystem(plan));
}

/** The workload of a plan. The system file is loaded only if it defines the workload. */
export async function findPlannedWorkload(
  plan: Pick<Plan, 'workload' | 'system' | 'systemFile'>,
): Promise<Workload> {
  const bundled = Object.hasOwn(workloads, plan.workload) ? workloads[plan.workload] : undefined;
  return bundled === undefined ? (await loadParts(plan)).workload : withStatedGuarantee(bundled);
}

async function findPlannedSystem(plan: Pick<Plan, 'system' | 'systemFile'>): Promise<System> {
  const path = plan.systemFile?.path;
  if (path === undefined) return findSystem(plan.system);
  const advice = 'run dtest in the project that has it, or name the file with --system';
  if (!existsSync(path)) {
    throw new UsageError(
      `expected the file of the system "${plan.system}" at ${path}, found none; ${advice}`,
    );
  }
  const system = await findSystem(path);
  if (system.name === plan.system) return system;
  throw new UsageError(
    `expected the system "${plan.system}" in ${path}, got "${system.name}"; ${advice}`,
  );
}

/** Resolves the named workload, or the system's default one, and adapts the system to it. */
export function resolveParts(name: string | undefined, system: System): Parts {
  const workload = name === undefined ? getDefaultWorkload(system) : getWorkload(name, system);
  return { workload: withStatedGuarantee(workload), system: adaptToWorkload(workload, system) };
}

/** All workloads by name: the system's custom ones, then the bundled ones. */
export function getWorkloads({
  extensions: { workloads: own = [] } = {},
}: System): Readonly<Record<string, Workload>> {
  return {
    ...Object.fromEntries(own.map((each) => [each.name, createCustomWorkload(each)])),
    ...workloads,
  };
}

/** The workloads that a system supports. */
export function listSupportedWorkloads(system: System): readonly Workload[] {
  return Object.values(getWorkloads(system)).filter((workload) =>
    supportsWorkload(system, workload),
  );
}

/** The first supported workload; `register` if there is none. */
function getDefaultWorkload(system: System): Workload {
  return listSupportedWorkloads(system)[0] ?? getWorkload('register', system);
}

export function getWorkload(name: string, system: System): Workload {
  return lookUp('workload', getWorkloads(system), name);
}

/** All nemeses by name, including the system's custom ones. */
export function getNemeses({
  extensions: { nemeses: own = [] } = {},
}: System): Readonly<Record<string, CompleteNemesis>> {
  return { ...nemeses, ...Object.fromEntries(own.map((each) => [each.name, each])) };
}
