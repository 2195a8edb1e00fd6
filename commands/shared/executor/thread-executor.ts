// Worker threads for simulations. A simulation never yields, and a user's code may loop or exhaust its
// memory, so each task has a limit, and a thread that exceeds it is replaced.
import type { Worker, WorkerOptions } from 'node:worker_threads';
import { channel } from '../../../core/concurrent/channel.ts';
import type { Plan } from '../../../core/run/run.ts';
import { listBuilds } from '../../../worlds/simulator/go/build.ts';
import { type PoolSize, countPayingThreads } from './paying-threads.ts';
import { watchTimeBudget } from './time-budget.ts';
import { getNodeKind } from '../../../core/cluster/world-traits.ts';

/** The build finds the module of a thread only where `entryUrl` is the argument of `new Worker`. */
type StartWorker = (options: WorkerOptions) => Worker;

interface PlanTask {
  readonly plan: Plan;
}

/** How a task ended without a response. */
export type ThreadEnding =
  | { readonly kind: 'died'; readonly error: Error }
  | { readonly kind: 'abandoned' }
  | { readonly kind: 'overdue'; readonly budgetMs: number };

export interface ThreadReply<Response> {
  readonly answer: Response | ThreadEnding;
  readonly wallMs: number;
}

interface TaskLimits {
  /** The CPU time that the task may take. */
  readonly budgetMs: number;
  /** Soon after it has aborted, the task is abandoned. */
  readonly interrupted: AbortSignal | undefined;
}

/** It handles one task at a time. It gets the task with `builds`, and posts one response. */
interface Thread<Task, Response> extends AsyncDisposable {
  ask(task: Task, limits: TaskLimits): Promise<ThreadReply<Response>>;
}

export interface ThreadPool<Task, Response> extends Thread<Task, Response> {
  /** Returns how many tasks it runs at once by now. That never falls. */
  readonly size: () => number;
  /** Resolves when it has this size, which may be never. */
  readonly waitForSize: (size: number) => Promise<void>;
}

/** CPU time limit per run. A simulated minute normally takes less than a second. */
const deadlineMs = 120_000;
/** A program is slower, and its seed may wait twice for an outage to end. */
const programDeadlineMs = 600_000;

/** After an interruption, a short run may still finish. A resumed campaign repeats the others. */
const interruptionGraceMs = 1500;

/** Heap limit per thread in megabytes. A run needs tens of megabytes. */
const heapMb = 1024;

/**
 * Each run of a program loads its system file again, and Node.js never frees a module. With more runs, a
 * thread may run out of memory. With fewer, the compilation of dtest's own code begins to cost time.
 */
const maxProgramRunsPerThread = 500;

/** Returns the CPU time after which the simulation of a plan is taken to hang. */
export function getRunBudgetMs(plan: Plan): number {
  return getNodeKind(plan) === 'program' ? programDeadlineMs : deadlineMs;
}

/** One task can take minutes, so a pool also reconsiders its size between two results. */
const growthIntervalMs = 250;

/** Creates a pool whose threads start when they get their first task. */
export function createThreadPool<Task extends PlanTask, Response extends { readonly kind: string }>(
  startWorker: StartWorker,
  wanted: PoolSize,
): ThreadPool<Task, Response> {
  const { max, expectedTasks: expected } = typeof wanted === 'number' ? { max: wanted } : wanted;
  const threads = Array.from({ length: max }, () => createThread<Task, Response>(startWorker));
  // The thread that was used last gets the next task, so that tasks in a row keep to one with optimized code.
  const idle = [...threads];
  const turns = channel<null>(max);
  const sizesReached = threads.map(() => Promise.withResolvers<undefined>());
  const load = { threads: 0, begun: 0, busyMs: 0, waiting: 0, expected };
  let size = 0;
  let measuredMs = performance.now();
  /** Must precede every change of `idle`. */
  const grow = (): void => {
    const nowMs = performance.now();
    load.busyMs += (max - idle.length) * (nowMs - measuredMs);
    load.threads = Math.max(load.threads, max - idle.length);
    measuredMs = nowMs;
    const paying = typeof wanted === 'number' ? max : Math.min(max, countPayingThreads(load));
    for (; size < paying; size++) {
      void turns.send(null);
      sizesReached[size]?.resolve(undefined);
    }
  };
  grow();
  const timer = setInterval(grow, growthIntervalMs).unref();
  return {
    size: () => size,
    waitForSize: async (awaited) => await sizesReached[awaited - 1]?.promise,
    async ask(task, limits) {
      load.waiting++;
      await turns.receive();
      load.waiting--;
      load.begun++;
      grow();
      const own = idle.pop() as Thread<Task, Response>;
      try {
        return await own.ask(task, limits);
      } finally {
        grow();
        idle.push(own);
        void turns.send(null);
      }
    },
    async [Symbol.asyncDispose]() {
      clearInterval(timer);
      await Promise.all(threads.map((each) => each[Symbol.asyncDispose]()));
    },
  };
}

/** Creates a handle for one worker thread, which is replaced if it dies, times out or is old. */
function createThread<Task extends PlanTask, Response extends { readonly kind: string }>(
  startWorker: StartWorker,
): Thread<Task, Response> {
  let worker: Worker | null = null;
  let programRuns = 0;
  const end = async (): Promise<void> => {
    const own = worker;
    worker = null;
    programRuns = 0;
    await own?.terminate();
  };
  return {
    async ask(task, limits) {
      if (limits.interrupted?.aborted === true) return { answer: { kind: 'abandoned' }, wallMs: 0 };
      const startMs = performance.now();
      worker ??= startWorker({ resourceLimits: { maxOldGenerationSizeMb: heapMb } });
      const answer = await runTask<Response>(worker, task, limits);
      const isOld =
        getNodeKind(task.plan) === 'program' && ++programRuns >= maxProgramRunsPerThread;
      if (isOld || ['died', 'overdue', 'abandoned'].includes(answer.kind)) await end();
      return { answer, wallMs: performance.now() - startMs };
    },
    [Symbol.asyncDispose]: end,
  };
}

function runTask<Response>(
  worker: Worker,
  task: object,
  { budgetMs, interrupted }: TaskLimits,
): Promise<Response | ThreadEnding> {
  return new Promise((resolve) => {
    let graceTimer: NodeJS.Timeout | undefined;
    const startGrace = (): void => {
      graceTimer = setTimeout(() => settle({ kind: 'abandoned' }), interruptionGraceMs);
    };
    const settle = (outcome: Response | ThreadEnding): void => {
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
    const cancelDeadline = watchTimeBudget(worker, budgetMs, () =>
      settle({ kind: 'overdue', budgetMs }),
    );
    interrupted?.addEventListener('abort', startGrace);
    worker.on('message', settle).on('error', onError).on('exit', onExit);
    worker.postMessage({ ...task, builds: listBuilds() });
  });
}
