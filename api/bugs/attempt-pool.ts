import { availableParallelism } from 'node:os';
import { Worker } from 'node:worker_threads';
import { entryUrl } from '../../core/entry-point.ts';
import type { Plan } from '../../core/run/run.ts';
import type { Attempt } from '../../diagnosis/bugs/attempts.ts';
import { createThreadPool, getRunBudgetMs } from '../threads/thread-pool.ts';
import type { AttemptResponse } from './attempt-thread.ts';

/** Simulates the runs of a search on all cores. */
export interface AttemptPool extends AsyncDisposable {
  readonly workers: number;
  /** Resolves with undefined if the run was interrupted. Rejects if it could not finish. */
  simulate(plan: Plan): Promise<Attempt | undefined>;
}

export function createAttemptPool(interrupted: AbortSignal | undefined): AttemptPool {
  const workers = availableParallelism();
  const threads = createThreadPool<{ readonly plan: Plan }, AttemptResponse>(
    (options) => new Worker(entryUrl('api/bugs/attempt-thread.ts'), options),
    workers,
  );
  return {
    workers,
    async simulate(plan) {
      const budgetMs = getRunBudgetMs(plan);
      const { answer } = await threads.ask({ plan }, { budgetMs, interrupted });
      if (answer.kind === 'simulated') return answer.attempt;
      if (answer.kind === 'abandoned') return undefined;
      if (answer.kind === 'overdue')
        throw new Error(`seed ${plan.seed} did not end within ${budgetMs / 1000} s of CPU time`);
      const message = answer.kind === 'died' ? answer.error.message : answer.message;
      throw new Error(`seed ${plan.seed}: ${message}`);
    },
    [Symbol.asyncDispose]: () => threads[Symbol.asyncDispose](),
  };
}
