// Executes the many runs of a campaign or a search: simulated ones on threads, and real ones on clusters. The
// caller supplies the reduction of a run, so that it keeps only what it needs of each.
import { forEachConcurrent } from '../../../core/concurrent/for-each-concurrent.ts';
import { messageOf } from '../../../core/message-of.ts';
import type { Plan } from '../../../core/run/run.ts';

export interface Executor<Value> {
  readonly maxWorkers: number;
  /** Returns how many runs it executes at once by now. That never falls. */
  readonly countWorkers: () => number;
  /** Resolves when it has so many workers, which may be never. */
  readonly waitForWorkers: (count: number) => Promise<void>;
  /** Executes, checks and reduces a run. It never rejects. */
  run(plan: Plan, options?: RunOptions<Value>): Promise<TaskResult<Value>>;
}

export interface RunOptions<Value> {
  /** Receives what a run has found before it ends. If the run is abandoned, this is all that remains of it. */
  readonly onInterim?: ((value: Value) => void) | undefined;
  /** When it aborts, a simulation is abandoned. A run on a cluster is not. */
  readonly unwanted?: AbortSignal | undefined;
}

export interface ExecutorOptions {
  /** When it aborts, the executor ends the work in progress. Default: all work finishes. */
  readonly interrupted?: AbortSignal | undefined;
}

export type TaskFailure =
  | { readonly kind: 'failed'; readonly error: unknown }
  /** It has exceeded its CPU time. */
  | { readonly kind: 'overdue'; readonly budgetMs: number }
  /** It was given up after an interruption, and counts as not run. */
  | { readonly kind: 'abandoned' };

export type TaskEnding<Value> = { readonly kind: 'done'; readonly value: Value } | TaskFailure;

export type TaskResult<Value> = TaskEnding<Value> & {
  readonly wallMs: number;
  /** The directory of a run on a cluster. */
  readonly path?: string | undefined;
};

export function describeTaskFailure(failure: TaskFailure): string {
  switch (failure.kind) {
    case 'failed':
      return messageOf(failure.error);
    case 'overdue':
      return `did not end within ${failure.budgetMs / 1000} s of CPU time`;
    case 'abandoned':
      return 'was interrupted';
  }
}

export interface RunAllOptions<Job, Value> extends Pick<RunOptions<Value>, 'unwanted'> {
  /** Once it has aborted, no further job begins. */
  readonly stop: AbortSignal | undefined;
  readonly onInterim: (job: Job, value: Value) => void;
  /** A worker waits for its promise. */
  readonly onResult: (job: Job, result: TaskResult<Value>) => unknown;
}

/**
 * Runs jobs on all workers. Jobs are pulled lazily, so the iterable may be infinite or depend on earlier
 * results. Rejects only if `onResult` or `jobs` throws.
 */
export function runAll<Job extends { readonly plan: Plan }, Value>(
  executor: Executor<Value>,
  jobs: Iterable<Job>,
  { stop, unwanted, onInterim, onResult }: RunAllOptions<Job, Value>,
): Promise<void> {
  const { maxWorkers: workers, waitForWorkers } = executor;
  return forEachConcurrent(jobs, { workers, waitForWorkers, signal: stop }, async (job, broken) => {
    const result = await executor.run(job.plan, {
      unwanted,
      onInterim: (value) => onInterim(job, value),
    });
    await onResult(job, broken.aborted ? { ...result, kind: 'abandoned' } : result);
  });
}
