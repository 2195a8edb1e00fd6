import type { Json } from '../../core/json.ts';
import type { Plan, Results, Run } from '../../core/run.ts';
import type { ProgressOptions } from '../progress-options.ts';
import { removeLeftovers } from '../worlds/clean-worlds.ts';
import { type RunRequest, executeRun } from './saved-run.ts';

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
  const { run, problems } = await executeRun(request, {
    ...(signal && { signal }),
    ...(onProgress && { onProgress }),
    ...(onNote && { onNote }),
  });
  const { name, path, startedAt, command, plan, facts, results } = run;
  return {
    ...results,
    name,
    path,
    startedAt,
    command,
    plan,
    facts,
    run,
    problems,
    interrupted: signal?.aborted ?? false,
  };
}
