// A real cluster never repeats a run, so each is saved as it goes. The caller then keeps or removes it.
import type { Plan } from '../../../core/run/run.ts';
import { type ExecutedRun, RunAborted, type RunRequest } from '../runs/saved-run.ts';
import type { Executor, ExecutorOptions, RunOptions, TaskResult } from './executor.ts';
import { removeOwnDirectory } from '../../../core/host/files.ts';
import type { RunListener } from '../../../runner/test.ts';

export interface ClusterOptions<Executed, Value> extends ExecutorOptions {
  /** The number of clusters at once. They compete for the machine, so more clusters find fewer bugs. */
  readonly workers: number;
  /** Supplies what a plan needs. A simulated world cannot be reused. `report` takes an interim result. */
  readonly prepare: (
    plan: Plan,
    report: (interim: Value) => void,
  ) => Promise<Omit<RunRequest, 'plan' | 'keep'>>;
  /** Executes and saves a run: `recordRun`, or `executeRun` for reports too. */
  readonly record: (request: RunRequest, listener: RunListener) => Promise<Executed>;
  readonly reduce: (plan: Plan, executed: Executed) => Value;
}

type ClusterRunOptions<Value> = RunOptions<Value> & Pick<RunRequest, 'facts'>;

/** An interrupted run heals its faults and is checked, since it may show a violation. */
export interface ClusterExecutor<Value> extends Executor<Value> {
  run(plan: Plan, options?: ClusterRunOptions<Value>): Promise<TaskResult<Value>>;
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
    async run(plan, { facts, onInterim } = {}) {
      const startMs = performance.now();
      try {
        const prepared = await prepare(plan, (value) => onInterim?.(value));
        const request = { ...prepared, plan, keep: false, facts: { ...facts, ...prepared.facts } };
        const executed = await record(request, { signal: interrupted });
        const ended = { path: executed.run.path, wallMs: performance.now() - startMs };
        return { ...ended, kind: 'done', value: reduce(plan, executed) };
      } catch (error) {
        const path = error instanceof RunAborted ? error.path : undefined;
        return { kind: 'failed', error, path, wallMs: performance.now() - startMs };
      }
    },
    keep: (path) => void kept.add(path),
    async release(path) {
      if (!kept.has(path)) await removeOwnDirectory(path);
    },
  };
}
