import { hash } from 'node:crypto';
import { availableParallelism } from 'node:os';
import { Worker } from 'node:worker_threads';
import { threadUrl } from '../../../core/entry-point.ts';
import type { Plan, RunCut } from '../../../core/run/run.ts';
import type { ShortenedRun } from '../../../diagnosis/experiment/shortened-runs.ts';
import { type AttemptPool, type AttemptResult, createAbortedResult } from './pool.ts';
import { type TaskResult, describeTaskFailure } from '../executor/executor.ts';
import { createThreadExecutor } from '../executor/thread-executor.ts';
import type { AttemptTasks } from './thread.ts';

/** Simulates the runs of one search on worker threads. A run that hangs or kills its thread is aborted. */
export interface SimulatingPool extends AttemptPool {
  /** Runs a seed with fewer acts of faults. Resolves with undefined if that run has no verdict. */
  shorten(plan: Plan, cut: RunCut): Promise<ShortenedRun | undefined>;
}

export interface SimulatingOptions {
  readonly signal?: AbortSignal | undefined;
  /** Default: as many as will pay, up to one for each core. */
  readonly workers?: number;
  /** How many runs the search will probably need. Default: unknown. */
  readonly expectedRuns?: number;
  /** The CPU time after which a run is taken to hang. Default: that of a campaign. */
  readonly budgetMs?: number;
}

export function createSimulatingPool(options: SimulatingOptions): SimulatingPool {
  const { signal, workers = availableParallelism(), expectedRuns, budgetMs } = options;
  const disposal = new AbortController();
  const executor = createThreadExecutor<AttemptTasks>(
    (limits) => new Worker(threadUrl('commands/shared/attempts/thread.ts'), limits),
    {
      size: options.workers ?? { max: workers, expectedTasks: expectedRuns },
      budgetMs,
      interrupted: AbortSignal.any([disposal.signal, ...(signal ? [signal] : [])]),
    },
  );
  const running = new Set<Promise<unknown>>();
  const track = <Result>(task: Promise<Result>): Promise<Result> => {
    running.add(task);
    return task.finally(() => running.delete(task));
  };
  /** The runs that began before they were asked for, by the hash of their plan. */
  const begun = new Map<string, Promise<TaskResult<AttemptResult>>>();
  const begin = (plan: Plan): Promise<TaskResult<AttemptResult>> =>
    begun.getOrInsertComputed(hashPlan(plan), () => track(executor.run(plan)));
  const beginEarly = (upcoming: Iterable<Plan>): void => {
    let ahead = 0;
    for (const plan of upcoming) {
      if (Math.max(++ahead, running.size) >= executor.countWorkers()) return;
      void begin(plan);
    }
  };
  return {
    workers,
    async attempt(plan, upcoming = []) {
      const own = begin(plan);
      begun.delete(hashPlan(plan));
      beginEarly(upcoming);
      const result = await own;
      if (result.kind === 'abandoned') return undefined;
      if (result.kind === 'done') return result.value;
      const separator = result.kind === 'failed' ? ':' : '';
      return createAbortedResult(`seed ${plan.seed}${separator} ${describeTaskFailure(result)}`);
    },
    async shorten(plan, cut) {
      const result = await track(executor.call('shorten', plan, cut));
      return result.kind === 'done' ? result.value : undefined;
    },
    async [Symbol.asyncDispose]() {
      disposal.abort();
      await Promise.allSettled(running);
      await executor[Symbol.asyncDispose]();
    },
  };
}

function hashPlan(plan: Plan): string {
  return hash('sha256', JSON.stringify(plan));
}
