import { formatRoles } from '../../core/system/roles.ts';
import { isWorldName } from '../../core/cluster/world-traits.ts';
import type { Run } from '../../core/run/run.ts';
import type { SystemDefinition } from '../../systems/custom/definition.ts';
import { plural } from '../../reports/format.ts';
import { assertGeneratorsWork } from '../../workloads/custom-workload.ts';
import { blameInput } from '../../core/failure.ts';
import type { ProgressOptions } from '../../plan/options/progress-options.ts';
import {
  type ChosenWorld,
  type WorldChooser,
  chooseWorld,
  guessWorld,
} from '../../plan/worlds/worlds.ts';
import { assertWorldSupported } from '../../plan/worlds/compatibility.ts';
import type { ScheduledFault } from '../../plan/fault-schedule.ts';
import { withLocalFallback } from '../shared/runs/local-fallback.ts';
import { type RunResult, cleanAndRun } from '../shared/runs/run-result.ts';
import type { RunFlags } from '../../plan/options.ts';
import { listRunObligations } from '../../plan/obligations.ts';
import { prepareTest, resolveTest } from '../../plan/resolve-test.ts';
import type { RunRequest } from '../shared/runs/saved-run.ts';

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
  return runAndAnnounce(call, () => undefined);
}

/** Like `run`, but also takes the project's configuration, and passes the verdict to `onVerdict` before the reports are rendered. */
export function runAndAnnounce(
  call: RunOptions,
  onVerdict: (run: Run) => void,
  configured: RunFlags = {},
): Promise<RunResult> {
  const { signal, onProgress } = call;
  return withLocalFallback({ ...call, world: call.world ?? configured.world }, async (chooser) => {
    const request = await createRunRequest(call, chooser, configured);
    return cleanAndRun({ ...request, onVerdict }, { signal, onProgress, onNote: call.onNote });
  });
}

/** Validates the options of a run, loads its system, chooses a world and creates its plan. */
export async function createRunRequest(
  call: RunOptions,
  chooser: WorldChooser = chooseWorld,
  configured: RunFlags = {},
): Promise<RunRequest> {
  const { workload, system, signal, onProgress, onNote, ...given } = call;
  const test = await resolveTest({ given, configured, system, workload });
  const { parts, choices: options } = test;
  const expected = guessWorld(options.world, parts.system);
  assertWorldSupported(parts.system, expected);
  // A requested world is contacted only after the options have been found valid.
  const choose = (): Promise<ChosenWorld> => chooser(options.world, parts.system, options);
  const automatic = isWorldName(options.world) ? undefined : await choose();
  const progress = { signal, onProgress, onNote };
  const prepared = await prepareTest(test, automatic?.world.name ?? expected, progress);
  const plan = prepared.createPlan();
  blameInput(`the workload "${plan.workload}"`, () => assertGeneratorsWork(parts.workload, plan));
  const { world, why } = automatic ?? (await choose());
  const { bug = 'none' } = plan.settings;
  const planted = bug === 'none' ? '' : ` with ${bug}`;
  onNote?.(
    `dtest run ${plan.workload} · ${plan.system}${planted} · ${plan.world} (${why}) · ${plural(plan.nodes, 'node')} · seed ${plan.seed}`,
  );
  if (plan.roles !== undefined) onNote?.(`roles: ${formatRoles(plan.roles)}`);
  const asked = listRunObligations(test, plan);
  return { plan, parts, world, asked, store: options.store, keep: options.keep };
}
