import { Worker } from 'node:worker_threads';
import type { PoolSize } from '../shared/executor/paying-threads.ts';
import {
  type ThreadEnding,
  type ThreadReply,
  createThreadPool,
  getRunBudgetMs,
} from '../shared/executor/thread-executor.ts';
import { forEachConcurrent } from '../../core/concurrent/for-each-concurrent.ts';
import { entryUrl } from '../../core/entry-point.ts';
import type { Plan } from '../../core/run/run.ts';
import { type Digest, createHarnessErrorDigest, createTimeoutDigest } from './digest.ts';
import type { RunCut, ShortenedRun } from '../../diagnosis/experiment/shortened-runs.ts';
import type {
  Annotation,
  Confirmation,
  SaveOptions,
  SaveResult,
  Task,
  TaskResponse,
} from './thread.ts';

/** Saving repeats a run that may have come close to its limit, and also writes its reports. */
const saveFactor = 3;

export interface SimulationJob {
  /** A plan for the `sim` world. */
  readonly plan: Plan;
}

export interface SimulateAllOptions<Job> {
  /** On abort, no more runs are started and those in progress finish. */
  readonly signal?: AbortSignal;
  /**
   * Called for each run in order of completion. `wallMs` is its wall-clock duration. If it returns a
   * promise, the local simulator waits for that before it starts another run in its place.
   */
  readonly onResult: (job: Job, digest: Digest, wallMs: number) => unknown;
}

/** A pool that executes runs until it is disposed. */
export interface RunPool extends AsyncDisposable {
  /**
   * Executes and checks runs. Jobs are pulled lazily, so the iterable may be infinite or depend on
   * earlier results. A run that throws, kills its thread or times out still gets a result. Rejects
   * only if `jobs` or `onResult` throws.
   */
  simulateAll<Job extends SimulationJob>(
    jobs: Iterable<Job>,
    options: SimulateAllOptions<Job>,
  ): Promise<void>;
  /** Reruns a plan and saves all its files, as `dtest run` would. */
  save(plan: Plan, options: SaveOptions): Promise<SaveResult>;
  /** Repeats the failure of a simulated program and, with `save`, saves that run. */
  confirm?(plan: Plan, digest: Digest, save: SaveOptions | undefined): Promise<Confirmation>;
  /** Returns how many runs it executes at once by now. */
  readonly countWorkers: () => number;
  /** Present if the runs are simulated. */
  readonly experiments?: ExperimentPool | undefined;
}

/** The steps of an experiment on a failing seed. */
export interface ExperimentPool {
  /** Runs a seed with fewer acts of faults. Resolves with undefined if that run is given up, or has no verdict. */
  shorten(plan: Plan, cut: RunCut): Promise<ShortenedRun | undefined>;
  /** Adds the results to the saved run, and writes its reports. Resolves with what could not be written. */
  annotate(plan: Plan, annotation: Annotation): Promise<readonly string[]>;
}

/** The result of a save that failed. */
export function createUnsaved(problem: string): SaveResult {
  return { path: null, failure: null, problems: [problem] };
}

/**
 * Creates a pool of worker threads that simulate and check runs. Soon after `interrupted` has aborted, it
 * gives up its runs and its optional saves, which then have no result.
 */
export function createSimulatorPool(size: PoolSize, interrupted?: AbortSignal): RunPool {
  const threads = createThreadPool<Task, TaskResponse>(
    (options) => new Worker(entryUrl('commands/campaign/thread.ts'), options),
    size,
  );
  const workers = typeof size === 'number' ? size : size.max;
  const concurrency = { workers, waitForWorkers: threads.waitForSize };
  const ask = (task: Task): Promise<ThreadReply<TaskResponse>> => {
    const isSingleRun = task.kind === 'simulate' || task.kind === 'shorten';
    const isOptional = isSingleRun || (task.kind === 'save' && task.isOptional === true);
    return threads.ask(task, {
      budgetMs: getRunBudgetMs(task.plan) * (isSingleRun ? 1 : saveFactor),
      interrupted: isOptional ? interrupted : undefined,
    });
  };
  return {
    countWorkers: threads.size,
    simulateAll: (jobs, { signal, onResult }) =>
      forEachConcurrent(jobs, { ...concurrency, signal }, async (job, broken) => {
        const { answer, wallMs } = await ask({ kind: 'simulate', plan: job.plan });
        if (broken.aborted || answer.kind === 'abandoned') return;
        await onResult(job, toDigest(answer), wallMs);
      }),
    async confirm(plan, digest, save) {
      const { answer } = await ask({ kind: 'confirm', plan, digest, save });
      return answer.kind === 'confirmed' ? answer : { digest: toDigest(answer) };
    },
    async save(plan, options) {
      const { answer } = await ask({ kind: 'save', plan, ...options });
      if (answer.kind === 'saved') return answer;
      if (answer.kind === 'abandoned') return { path: null, failure: null, problems: [] };
      return createUnsaved(`a run could not be saved: ${describeTaskFailure(answer)}`);
    },
    experiments: {
      async shorten(plan, cut) {
        const { answer } = await ask({ kind: 'shorten', plan, cut });
        return answer.kind === 'shortened' ? answer.run : undefined;
      },
      async annotate(plan, annotation) {
        const { answer } = await ask({ kind: 'annotate', plan, ...annotation });
        if (answer.kind === 'annotated') return answer.problems;
        return [`its reports could not be written: ${describeTaskFailure(answer)}`];
      },
    },
    [Symbol.asyncDispose]: () => threads[Symbol.asyncDispose](),
  };
}

type TaskOutcome = TaskResponse | ThreadEnding;

function toDigest(answer: TaskOutcome): Digest {
  if (answer.kind === 'simulated') return answer.digest;
  if (answer.kind === 'overdue') return createTimeoutDigest(answer.budgetMs);
  return createHarnessErrorDigest(
    answer.kind === 'died' ? answer.error : new Error(describeTaskFailure(answer)),
  );
}

function describeTaskFailure(answer: TaskOutcome): string {
  if (answer.kind === 'unsaved') return answer.message;
  if (answer.kind === 'overdue')
    return `did not finish within ${answer.budgetMs / 1000} s of CPU time`;
  return answer.kind === 'died'
    ? answer.error.message
    : `expected another kind of response, got ${answer.kind}`;
}
