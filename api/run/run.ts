import { formatWorld } from '../../core/cluster.ts';
import { formatRoles } from '../../core/roles.ts';
import type { SystemDefinition } from '../../systems/custom/definition.ts';
import { plural } from '../../reports/format.ts';
import { assertGeneratorsWork } from '../../workloads/custom-workload.ts';
import { blameInput } from '../../core/failure.ts';
import { validateOptions } from '../options/accept.ts';
import { findSystem } from '../registry/find-system.ts';
import { resolveParts } from '../registry/parts.ts';
import type { ProgressOptions } from '../progress-options.ts';
import { chooseWorld, guessWorld } from '../worlds/worlds.ts';
import { type ScheduledFault, findFaultSchedule } from '../plan/fault-schedule.ts';
import { type RunResult, cleanAndRun } from './run-result.ts';
import { type RunFlags, runOptions } from '../plan/options.ts';
import { createPlan } from '../plan/plan.ts';
import type { RunRequest } from './saved-run.ts';

/** The options of `run`: the flags of `dtest run` in camel case, and progress callbacks. */
export interface RunOptions extends Omit<RunFlags, 'system' | 'nemesis'>, ProgressOptions {
  /**
   * A name from `dtest list systems`, a file such as `./my-system.ts`, or the result of
   * `defineSystem`.
   */
  readonly system?: string | SystemDefinition<unknown> | undefined;
  /**
   * A name from `dtest list workloads`. Default: `register`, or the first workload that the system
   * supports.
   */
  readonly workload?: string | undefined;
  /** The faults to inject, as in `--nemesis`, or a schedule with their times and targets. */
  readonly nemesis?: string | readonly ScheduledFault[] | undefined;
}

/**
 * Starts a cluster, runs a workload while injecting faults, checks the history and saves the run.
 * An invalid run resolves normally; the promise rejects only for an invalid option or a failure of
 * the harness.
 */
export async function run(call: RunOptions = {}): Promise<RunResult> {
  const { signal, onProgress, ...options } = call;
  return cleanAndRun(await createRunRequest(options), { signal, onProgress, onNote: call.onNote });
}

/** Validates the options of a run, loads its system, chooses a world and creates its plan. */
export async function createRunRequest(
  call: Omit<RunOptions, 'signal' | 'onProgress'>,
): Promise<RunRequest> {
  const { workload, system: wanted, onNote, ...given } = call;
  const accepted = validateOptions(runOptions, given);
  const schedule = await findFaultSchedule(accepted);
  const options = { ...accepted, schedule };
  const parts = resolveParts(workload, await findSystem(wanted ?? options.system));
  // Validate the options before any slow work.
  const draft = createPlan(parts, guessWorld(options.world, parts.system), options);
  blameInput(`the workload "${draft.workload}"`, () => assertGeneratorsWork(parts.workload, draft));
  const { world, why } = await chooseWorld(options.world, parts.system, options);
  const plan = createPlan(parts, world.name, { ...options, seed: draft.seed });
  const { bug = 'none' } = plan.settings;
  const planted = bug === 'none' ? '' : ` with ${bug}`;
  onNote?.(
    `dtest run ${plan.workload} · ${plan.system}${planted} · ${formatWorld(plan.world)} (${why}) · ${plural(plan.nodes, 'node')} · seed ${plan.seed}`,
  );
  if (plan.roles !== undefined) onNote?.(`roles: ${formatRoles(plan.roles)}`);
  return { plan, parts, world, store: options.store, keep: options.keep };
}
