import { Worker } from 'node:worker_threads';
import { channel } from '../core/concurrent/channel.ts';
import { forEachConcurrent } from '../core/concurrent/for-each-concurrent.ts';
import { entryUrl } from '../core/entry-point.ts';
import type { Plan } from '../core/run/run.ts';
import { type Digest, createHarnessErrorDigest, createTimeoutDigest } from './digest.ts';
import type { Confirmation, SaveOptions, SaveResult, Task, TaskResponse } from './thread.ts';
import { watchTimeBudget } from './time-budget.ts';
import { listBuilds } from '../worlds/simulator/go/build.ts';

/** CPU time limit per run. A simulated minute normally takes less than a second. */
const deadlineMs = 120_000;
/** A program is slower, and its seed may wait twice for an outage to end. */
const programDeadlineMs = 600_000;

/** Saving repeats a run that may have come close to its limit, and also writes its reports. */
const saveFactor = 3;

/** After an interruption, a short run may still finish. A resumed campaign repeats the others. */
const interruptionGraceMs = 1500;

/** Heap limit per thread in megabytes. A run needs tens of megabytes. */
const heapMb = 1024;

/**
 * Each run of a program loads its system file anew, and Node.js never frees a module. With more runs, a
 * thread may run out of memory. With fewer, the compilation of dtest's own code begins to cost time.
 */
const maxProgramRunsPerThread = 500;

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
}

/** The result of a save that failed. */
export function createUnsaved(problem: string): SaveResult {
  return { path: null, failure: null, problems: [problem] };
}

/**
 * Creates a pool of worker threads that simulate and check runs. Soon after `interrupted` has aborted, it
 * gives up its runs and its optional saves, which then have no result.
 */
export function createSimulatorPool(workers: number, interrupted?: AbortSignal): RunPool {
  const threads = Array.from({ length: workers }, () => createThread());
  const idle = channel<Thread>(workers);
  for (const each of threads) void idle.send(each);
  const ask = async (task: Task): Promise<Reply> => {
    const isOptional =
      task.kind === 'simulate' || (task.kind === 'save' && task.isOptional === true);
    const own = (await idle.receive()) as Thread;
    try {
      return await own.ask(task, isOptional ? interrupted : undefined);
    } finally {
      void idle.send(own);
    }
  };
  return {
    simulateAll: (jobs, { signal, onResult }) =>
      forEachConcurrent(jobs, { workers, signal }, async (job, broken) => {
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
    async [Symbol.asyncDispose]() {
      await Promise.all(threads.map((each) => each.end()));
    },
  };
}

/** The result of a task: the thread's response, or how the thread ended. */
type TaskOutcome =
  | TaskResponse
  | { readonly kind: 'died'; readonly error: Error }
  | { readonly kind: 'abandoned' }
  | { readonly kind: 'overdue'; readonly budgetMs: number };

interface Reply {
  readonly answer: TaskOutcome;
  readonly wallMs: number;
}

interface Thread {
  ask(task: Task, interrupted: AbortSignal | undefined): Promise<Reply>;
  end(): Promise<void>;
}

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

/** Creates a handle for one worker thread, which is replaced if it dies, times out or is old. */
function createThread(): Thread {
  let worker: Worker | null = null;
  let programRuns = 0;
  const end = async (): Promise<void> => {
    const own = worker;
    worker = null;
    programRuns = 0;
    await own?.terminate();
  };
  return {
    end,
    async ask(task, interrupted) {
      if (interrupted?.aborted === true) return { answer: { kind: 'abandoned' }, wallMs: 0 };
      const startMs = performance.now();
      worker ??= new Worker(entryUrl('campaign/thread.ts'), {
        resourceLimits: { maxOldGenerationSizeMb: heapMb },
      });
      const answer = await runTask(worker, task, interrupted);
      const isOld = task.plan.hasOpaqueNodes === true && ++programRuns >= maxProgramRunsPerThread;
      if (isOld || ['died', 'overdue', 'abandoned'].includes(answer.kind)) await end();
      return { answer, wallMs: performance.now() - startMs };
    },
  };
}

function runTask(
  worker: Worker,
  task: Task,
  interrupted: AbortSignal | undefined,
): Promise<TaskOutcome> {
  return new Promise((resolve) => {
    let graceTimer: NodeJS.Timeout | undefined;
    const startGrace = (): void => {
      graceTimer = setTimeout(() => settle({ kind: 'abandoned' }), interruptionGraceMs);
    };
    const settle = (outcome: TaskOutcome): void => {
      cancelDeadline();
      clearTimeout(graceTimer);
      interrupted?.removeEventListener('abort', startGrace);
      worker.off('message', settle).off('error', onError).off('exit', onExit);
      resolve(outcome);
    };
    const onError = (error: Error): void => settle({ kind: 'died', error });
    const onExit = (code: number): void =>
      settle({
        kind: 'died',
        error: new Error(`the thread exited (code ${code}) before it responded`),
      });
    const runMs = task.plan.hasOpaqueNodes ? programDeadlineMs : deadlineMs;
    const budgetMs = task.kind === 'simulate' ? runMs : saveFactor * runMs;
    const cancelDeadline = watchTimeBudget(worker, budgetMs, () =>
      settle({ kind: 'overdue', budgetMs }),
    );
    interrupted?.addEventListener('abort', startGrace);
    worker.on('message', settle).on('error', onError).on('exit', onExit);
    worker.postMessage({ ...task, builds: listBuilds() });
  });
}
