// A real cluster never repeats a run, so each is saved as it goes. The caller then keeps or removes it.
import type { Plan } from '../../../core/run/run.ts';
import { getProcedure } from '../../../runner/procedure.ts';
import { type ExecutedRun, RunAborted, type RunRequest } from '../runs/saved-run.ts';
import type { Executor, ExecutorOptions, TaskResult } from './executor.ts';
import { removeOwnDirectory } from '../../../core/host/files.ts';
import type { RunListener } from '../../../runner/test.ts';

export interface ClusterOptions<Executed, Value> extends ExecutorOptions {
  /** The number of clusters at once. They compete for the machine, so more clusters find fewer bugs. */
  readonly workers: number;
  /** Supplies what a plan needs. A simulated world cannot be reused. */
  readonly prepare: (plan: Plan) => Promise<Omit<RunRequest, 'plan' | 'keep'>>;
  /** Executes and saves a run: `recordRun`, or `executeRun` for reports too. */
  readonly record: (request: RunRequest, listener: RunListener) => Promise<Executed>;
  readonly reduce: (plan: Plan, executed: Executed) => Value;
}

interface ClusterRunOptions extends Pick<RunRequest, 'facts'> {
  readonly stop?: AbortSignal | undefined;
}

/** An interrupted run heals its faults and is checked, since it may show a violation. */
export interface ClusterExecutor<Value> extends Executor<Value> {
  run(plan: Plan, options?: ClusterRunOptions): Promise<TaskResult<Value>>;
  readonly keep: (path: string) => void;
  /** Removes the directory of a run, unless it is kept. */
  release(path: string): Promise<void>;
}

export function createClusterExecutor<Executed extends ExecutedRun, Value>(
  options: ClusterOptions<Executed, Value>,
): ClusterExecutor<Value> {
  const { workers, prepare, record, reduce, interrupted } = options;
  const kept = new Set<string>();
  return {
    maxWorkers: workers,
    countWorkers: () => workers,
    waitForWorkers: () => Promise.resolve(),
    async run(plan, { stop, facts } = {}) {
      const startMs = performance.now();
      let ownStop: AbortSignal | undefined;
      try {
        const prepared = await prepare(plan);
        const { mayDiscard } = getProcedure(prepared.parts.workload);
        if (mayDiscard !== undefined) ownStop = stop;
        const signal = AbortSignal.any([interrupted ?? [], ownStop ?? []].flat());
        const request = { ...prepared, plan, keep: false, facts: { ...facts, ...prepared.facts } };
        const executed = await record(request, { signal });
        const { results, path } = executed.run;
        const ended = { path, wallMs: performance.now() - startMs };
        const isInconclusive = ownStop?.aborted === true && results.valid === 'unknown';
        if (isInconclusive && mayDiscard?.(results) === true)
          return { ...ended, kind: 'abandoned' };
        return { ...ended, kind: 'done', value: reduce(plan, executed) };
      } catch (error) {
        const path = error instanceof RunAborted ? error.path : undefined;
        const ended = { path, wallMs: performance.now() - startMs };
        return ownStop?.aborted === true
          ? { ...ended, kind: 'abandoned' }
          : { ...ended, kind: 'failed', error };
      }
    },
    keep: (path) => void kept.add(path),
    async release(path) {
      if (!kept.has(path)) await removeOwnDirectory(path);
    },
  };
}
