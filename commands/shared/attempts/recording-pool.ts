import { messageOf } from '../../../core/failure.ts';
import { worldTraits } from '../../../core/cluster/world-traits.ts';
import type { Plan } from '../../../core/run/run.ts';
import { pointLatestAt } from '../../../results/latest.ts';
import type { ProgressOptions } from '../../../plan/options/progress-options.ts';
import type { Parts } from '../../../plan/registry/parts.ts';
import type { SavedRun } from '../runs/open-run.ts';
import { RunAborted, type ExecutedRun, type RunRequest, recordRun } from '../runs/saved-run.ts';
import { removeLeftovers } from '../../../plan/worlds/clean-worlds.ts';
import { chooseWorld } from '../../../plan/worlds/worlds.ts';
import {
  type AttemptPool,
  type AttemptResult,
  createAbortedResult,
  createAttemptResult,
} from './pool.ts';
import { createClusterExecutor } from '../executor/cluster-executor.ts';
import { describeTaskFailure } from '../executor/executor.ts';

/** A run with its directory, which is deleted with the pool unless it is kept. */
export interface RecordedAttempt extends AttemptResult {
  readonly path: string;
  /** Absent if the run was aborted. It has no reports. */
  readonly recorded?: ExecutedRun;
}

/** Runs one plan at a time in its own world, and saves it as it goes, since a real cluster never repeats a run. */
export interface RecordingPool extends AttemptPool {
  attempt(plan: Plan): Promise<RecordedAttempt | undefined>;
  /** Like `attempt`, with further facts for `test.json`. An interrupted run has a result too, since it may show a violation. */
  record(plan: Plan, facts?: RunRequest['facts']): Promise<RecordedAttempt>;
  keep(path: string): void;
  /** Chooses the run at which `latest` points in the end. Default: the one that the search began with. */
  setLatest(path: string): void;
}

export interface RecordingOptions extends Pick<ProgressOptions, 'signal' | 'onNote'> {
  readonly parts: Parts;
  readonly choices: Parameters<typeof chooseWorld>[2] & { readonly store: string };
  /** The run that the search began with. */
  readonly original: SavedRun;
}

export function createRecordingPool(options: RecordingOptions): RecordingPool {
  const { parts, choices, signal, onNote } = options;
  const { store } = choices;
  const paths: string[] = [];
  let latest = options.original.directory.path;
  const originalStartedAt = options.original.test.startedAt;
  const executor = createClusterExecutor({
    workers: 1,
    interrupted: signal,
    async prepare(plan) {
      const { world } = await chooseWorld(plan.world, parts.system, choices);
      if (paths.length === 0) for (const line of await removeLeftovers(world)) onNote?.(line);
      return { parts, world, store, facts: { originalStartedAt } };
    },
    record: recordRun,
    reduce: (plan, recorded): RecordedAttempt => ({
      ...createAttemptResult(plan, parts.workload, recorded.run),
      path: recorded.run.path,
      recorded,
    }),
  });
  const record: RecordingPool['record'] = async (plan, facts = {}) => {
    const result = await executor.run(plan, { facts });
    if (result.kind === 'done') {
      paths.push(result.value.path);
      return result.value;
    }
    const error = result.kind === 'failed' ? result.error : new Error(describeTaskFailure(result));
    // An existing cluster may still have a fault, and must get no further ones.
    const isFatal =
      signal?.aborted !== true && (paths.length === 0 || !worldTraits[plan.world].startsNodes);
    if (isFatal || !(error instanceof RunAborted)) throw error;
    paths.push(error.path);
    return { ...createAbortedResult(messageOf(error.cause)), path: error.path };
  };
  return {
    workers: 1,
    record,
    async attempt(plan) {
      const result = await record(plan);
      return signal?.aborted === true ? undefined : result;
    },
    keep: executor.keep,
    setLatest(path) {
      latest = path;
    },
    async [Symbol.asyncDispose]() {
      for (const path of paths) await executor.release(path);
      if (paths.length > 0) await pointLatestAt(store, latest);
    },
  };
}
