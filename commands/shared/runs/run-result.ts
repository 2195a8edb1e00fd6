import type { Json } from '../../../core/json.ts';
import type { Plan, Results, Run } from '../../../core/run/run.ts';
import type { RunListener } from '../../../runner/test.ts';
import { messageOf } from '../../../core/failure.ts';
import type { ProgressOptions } from '../../../plan/options/progress-options.ts';
import { removeLeftovers } from '../../../plan/worlds/clean-worlds.ts';
import { retainNodeData } from './node-data.ts';
import { type ExecutedRun, type RunRequest, executeRun } from './saved-run.ts';

/** The result of a run. `results.json` and `test.json` in its directory contain the same data. */
export interface RunResult extends Results {
  readonly name: string;
  /** The run's directory. */
  readonly path: string;
  readonly startedAt: string;
  /** The command that reproduces the run. */
  readonly command: string;
  readonly plan: Plan;
  /** Versions, machine, fault mechanisms and other metadata. */
  readonly facts: Readonly<Record<string, Json>>;
  /** The directory with the nodes' data. Present after an invalid run in `local` or `docker`, and if a simulated program crashed after a restart. */
  readonly dataPath?: string;
  /** The run with its history, as reporters take it. */
  readonly run: Run;
  /**
   * Reports and files that could not be written, with the reason. They do not affect the verdict.
   */
  readonly problems: readonly string[];
  /** Whether the caller's signal stopped the run early. */
  readonly interrupted: boolean;
}

/** Removes the leftovers of dead runs from the world, then executes one run. */
export async function cleanAndRun(
  request: RunRequest,
  { signal, onProgress, onNote }: ProgressOptions,
): Promise<RunResult> {
  for (const warning of request.parts.system.warnings ?? []) onNote?.(`warning: ${warning}`);
  for (const line of await removeLeftovers(request.world)) onNote?.(line);
  return toRunResult(await executeAndKeepData(request, { signal, onProgress, onNote }), signal);
}

export function toRunResult({ run, problems }: ExecutedRun, signal?: AbortSignal): RunResult {
  const { name, path, startedAt, command, plan, facts, results } = run;
  return {
    ...results,
    name,
    path,
    startedAt,
    command,
    plan,
    facts,
    ...(run.dataPath === undefined ? {} : { dataPath: run.dataPath }),
    run,
    problems,
    interrupted: signal?.aborted ?? false,
  };
}

async function executeAndKeepData(
  request: RunRequest,
  listener: RunListener,
): Promise<ExecutedRun> {
  if (request.keep || request.world.time !== undefined) return executeRun(request, listener);
  await using cleanup = new AsyncDisposableStack();
  const retention = retainNodeData(request.world, cleanup);
  const executed = await executeRun({ ...request, world: retention.world, cleanup }, listener);
  const { run } = executed;
  const problems = [...executed.problems];
  const isInvalid = run.results.valid === 'invalid';
  const dataPath = isInvalid ? await retention.save(run, (each) => problems.push(each)) : undefined;
  // The verdict must be shown all the same.
  await cleanup.disposeAsync().catch((error: unknown) => {
    problems.push(`the cluster could not be removed: ${messageOf(error)}`);
  });
  return { ...executed, run: dataPath === undefined ? run : { ...run, dataPath }, problems };
}
