import { hash } from 'node:crypto';
import { availableParallelism } from 'node:os';
import { Worker } from 'node:worker_threads';
import { entryUrl } from '../../../core/entry-point.ts';
import type { Plan } from '../../../core/run/run.ts';
import type { RunCut, ShortenedRun } from '../../../diagnosis/experiment/shortened-runs.ts';
import { type ThreadEnding, createThreadPool, getRunBudgetMs } from '../executor/thread-executor.ts';
import { type AttemptPool, type AttemptResult, createAbortedResult } from './pool.ts';
import type { AttemptResponse, AttemptTask } from './thread.ts';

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

type Answer = AttemptResponse | ThreadEnding;

export function createSimulatingPool(options: SimulatingOptions): SimulatingPool {
  const { signal, workers = availableParallelism(), expectedRuns, budgetMs } = options;
  const threads = createThreadPool<AttemptTask, AttemptResponse>(
    (limits) => new Worker(entryUrl('commands/shared/attempts/thread.ts'), limits),
    options.workers ?? { max: workers, expectedTasks: expectedRuns },
  );
  const disposal = new AbortController();
  const interrupted = AbortSignal.any([disposal.signal, ...(signal ? [signal] : [])]);
  const running = new Set<Promise<Answer>>();
  /** The runs that began before they were asked for, by the hash of their plan. */
  const begun = new Map<string, Promise<Answer>>();
  const ask = (task: AttemptTask): Promise<Answer> => {
    const limits = { budgetMs: budgetMs ?? getRunBudgetMs(task.plan), interrupted };
    const asked = threads
      .ask(task, limits)
      .then(({ answer }) => answer)
      .finally(() => running.delete(asked));
    running.add(asked);
    return asked;
  };
  const beginEarly = (upcoming: Iterable<Plan>): void => {
    let ahead = 0;
    for (const plan of upcoming) {
      if (++ahead >= threads.size() || running.size >= threads.size()) return;
      const key = hashPlan(plan);
      if (!begun.has(key)) begun.set(key, ask({ plan }));
    }
  };
  return {
    workers,
    async attempt(plan, upcoming = []) {
      const key = hashPlan(plan);
      const answer = begun.get(key) ?? ask({ plan });
      begun.delete(key);
      beginEarly(upcoming);
      return toResult(await answer, plan);
    },
    async shorten(plan, cut) {
      const answer = await ask({ plan, cut });
      return answer.kind === 'shortened' ? answer.run : undefined;
    },
    async [Symbol.asyncDispose]() {
      disposal.abort();
      await Promise.allSettled(running);
      await threads[Symbol.asyncDispose]();
    },
  };
}

function hashPlan(plan: Plan): string {
  return hash('sha256', JSON.stringify(plan));
}

function toResult(answer: Answer, { seed }: Plan): AttemptResult | undefined {
  switch (answer.kind) {
    case 'simulated':
      return answer.result;
    case 'abandoned':
      return undefined;
    case 'overdue':
      return createAbortedResult(
        `seed ${seed} did not end within ${answer.budgetMs / 1000} s of CPU time`,
      );
    case 'died':
      return createAbortedResult(`seed ${seed}: ${answer.error.message}`);
    case 'failed':
      return createAbortedResult(`seed ${seed}: ${answer.message}`);
    case 'shortened':
      throw new Error('expected the result of a whole run, got that of a shortened one');
  }
}
