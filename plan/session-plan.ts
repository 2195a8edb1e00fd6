// The part of a plan that `bench`, `try` and `explore` need. They have their own load and faults, but the
// settings and the guarantee of a run.
import type { WorldName } from '../core/cluster/cluster.ts';
import type { Settings } from '../core/options/settings.ts';
import type { System } from '../core/system/system.ts';
import type { Workload, WorkloadOptions } from '../core/workload/workload.ts';
import { validateOptions } from './options/accept.ts';
import { resolveParts } from './registry/parts.ts';
import { selectApplicable } from './checker-options.ts';
import { type TestFlags, runOptions } from './options.ts';
import { listGivenSettings, planNodes } from './plan.ts';
import { type Promises, planPromises } from './promises.ts';
import type { GivenSetting } from './settings.ts';
import type { NodePlan } from '../core/cluster/world-traits.ts';

/** Lists the settings that `set` and its shorthands, such as `bug`, give a system. */
export function listTestSettings(system: System, flags: TestFlags): readonly GivenSetting[] {
  return listGivenSettings(system, validateOptions(runOptions, flags));
}

export interface SessionSetting {
  readonly world: WorldName;
  readonly settings: Settings;
  /** Default: the first workload that the system supports. */
  readonly workload?: string | undefined;
}

export interface SessionPlan {
  readonly workload: Workload;
  /** The options of that workload with one client and one key. They say what counts as correct. */
  readonly plan: WorkloadOptions & Promises & NodePlan & { readonly settings: Settings };
}

const oneClient = { keys: 1, opsPerKey: Infinity, readRatio: 0.5, concurrency: 1 };

/** Returns what a run of a workload would hold the system to. Throws `UsageError` if an option does not apply. */
export function planSession(
  system: System,
  flags: TestFlags,
  { world, settings, workload }: SessionSetting,
): SessionPlan {
  const parts = resolveParts(workload, system);
  const choices = validateOptions(runOptions, selectApplicable(parts.workload, flags));
  const clientOperations = parts.system.driver.operations;
  const options = { ...oneClient, settings, clientOperations, ...planNodes(system, world) };
  const promises = planPromises(parts, choices, options);
  return { workload: parts.workload, plan: { ...options, ...promises } };
}
