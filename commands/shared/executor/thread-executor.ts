// Worker threads for simulations. A simulation never yields, and a user's code may loop or exhaust its
// memory, so each task has a limit, and a thread that exceeds it is replaced.
import { setMaxListeners } from 'node:events';
import type { Worker, WorkerOptions } from 'node:worker_threads';
import { channel } from '../../../core/concurrent/channel.ts';
import type { Plan } from '../../../core/run/run.ts';
import { listBuilds } from '../../../worlds/simulator/go/build.ts';
import { type PoolSize, countPayingThreads } from './paying-threads.ts';
import { watchTimeBudget } from './time-budget.ts';
import { getNodeKind } from '../../../core/cluster/world-traits.ts';
import type { Executor, ExecutorOptions, RunOptions, TaskEnding, TaskResult } from './executor.ts';
import type { TaskMessage, TaskResponse, Tasks } from './serve-tasks.ts';

/** The build finds the module of a thread only where `entryUrl` is the argument of `new Worker`. */
type StartWorker = (options: WorkerOptions) => Worker;

export interface ThreadOptions extends ExecutorOptions {
  readonly size: PoolSize;
  /** The CPU time after which a run is taken to hang. Default: by the kind of its nodes. */
  readonly budgetMs?: number | undefined;
}

interface TaskOptions<Value> extends RunOptions<Value> {
  /** The CPU time of the task, as a multiple of a run's. Default: 1. */
  readonly budgetFactor?: number;
}

type TaskValue<Task extends Tasks[string]> = Awaited<ReturnType<Task>>;

/** `Table` is what the module of its threads passes to `serveTasks`. */
export interface ThreadExecutor<Table extends Tasks>
  extends Executor<TaskValue<Table['run']>>, AsyncDisposable {
  call<Name extends keyof Table & string>(
    name: Name,
    plan: Plan,
    input: Parameters<Table[Name]>[1],
    options?: TaskOptions<TaskValue<Table[Name]>>,
  ): Promise<TaskResult<TaskValue<Table[Name]>>>;
}

interface TaskLimits extends RunOptions<never> {
  /** When it aborts, the task is abandoned at once. */
  readonly expired: AbortSignal;
  /** The CPU time that the task may take. */
  readonly budgetMs: number;
}

/** It handles one task at a time. */
interface Thread extends AsyncDisposable {
  ask(task: Omit<TaskMessage, 'builds'>, limits: TaskLimits): Promise<TaskResult<unknown>>;
}

/** CPU time limit per run. A simulated minute normally takes less than a second. */
const deadlineMs = 120_000;
/** A program is slower, and its seed may wait twice for an outage to end. */
const programDeadlineMs = 600_000;

/**
 * After an interruption, tasks may go on and begin for this long, so that a short failure is still repeated
 * and saved. With more, a command could not write its summary before the SIGKILL that follows SIGTERM.
 */
const interruptionGraceMs = 3000;

/** Heap limit per thread in megabytes. A run needs tens of megabytes. */
const heapMb = 1024;

/**
 * Each run of a program loads its system file again, and Node.js never frees a module. With more runs, a
 * thread may run out of memory. With fewer, the compilation of dtest's own code begins to cost time.
 */
const maxProgramRunsPerThread = 500;

/** Returns the CPU time after which the simulation of a plan is taken to hang. */
function getRunBudgetMs(plan: Plan): number {
  return getNodeKind(plan) === 'program' ? programDeadlineMs : deadlineMs;
}

/** One task can take minutes, so a pool also reconsiders its size between two results. */
const growthIntervalMs = 250;

/** Creates an executor whose threads start when they get their first task. Disposing of it ends them at once. */
export function createThreadExecutor<Table extends Tasks>(
  startWorker: StartWorker,
  { size: wanted, budgetMs, interrupted }: ThreadOptions,
): ThreadExecutor<Table> {
  const { max, expectedTasks: expected } = typeof wanted === 'number' ? { max: wanted } : wanted;
  const threads = Array.from({ length: max }, () => createThread(startWorker));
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
  const expiry = new AbortController();
  const startGrace = (): void => void setTimeout(() => expiry.abort(), interruptionGraceMs).unref();
  if (interrupted?.aborted === true) startGrace();
  else interrupted?.addEventListener('abort', startGrace, { signal: expiry.signal });
  setMaxListeners(max + 1, expiry.signal);
  const call: ThreadExecutor<Table>['call'] = async (name, plan, input, options = {}) => {
    const { budgetFactor = 1, onInterim, unwanted } = options;
    const limits = {
      budgetMs: (budgetMs ?? getRunBudgetMs(plan)) * budgetFactor,
      expired: unwanted ? AbortSignal.any([expiry.signal, unwanted]) : expiry.signal,
      onInterim,
    };
    load.waiting++;
    await turns.receive();
    load.waiting--;
    load.begun++;
    grow();
    const own = idle.pop() as Thread;
    try {
      return (await own.ask({ name, plan, input }, limits)) as TaskResult<never>;
    } finally {
      grow();
      idle.push(own);
      void turns.send(null);
    }
  };
  return {
    maxWorkers: max,
    countWorkers: () => size,
    waitForWorkers: async (awaited) => await sizesReached[awaited - 1]?.promise,
    run: (plan, options) => call('run', plan, undefined as never, options),
    call,
    async [Symbol.asyncDispose]() {
      clearInterval(timer);
      expiry.abort();
      await Promise.all(threads.map((each) => each[Symbol.asyncDispose]()));
    },
  };
}

/** Creates a handle for one worker thread, which is replaced if it dies, times out or is old. */
function createThread(startWorker: StartWorker): Thread {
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
      if (limits.expired.aborted) return { kind: 'abandoned', wallMs: 0 };
      const startMs = performance.now();
      worker ??= startWorker({ resourceLimits: { maxOldGenerationSizeMb: heapMb } });
      const { ending, hasResponded } = await runTask(worker, task, limits);
      const isOld =
        getNodeKind(task.plan) === 'program' && ++programRuns >= maxProgramRunsPerThread;
      if (isOld || !hasResponded) await end();
      return { ...ending, wallMs: performance.now() - startMs };
    },
    [Symbol.asyncDispose]: end,
  };
}

function runTask(
  worker: Worker,
  task: object,
  { budgetMs, expired, onInterim }: TaskLimits,
): Promise<{ readonly ending: TaskEnding<unknown>; readonly hasResponded: boolean }> {
  return new Promise((resolve) => {
    const abandon = (): void => settle({ kind: 'abandoned' });
    const settle = (ending: TaskEnding<unknown>, hasResponded = false): void => {
      cancelDeadline();
      expired.removeEventListener('abort', abandon);
      worker.off('message', onMessage).off('error', onError).off('exit', onExit);
      resolve({ ending, hasResponded });
    };
    const onMessage = (response: TaskResponse): void =>
      response.kind === 'interim' ? onInterim?.(response.value as never) : settle(response, true);
    const onError = (error: Error): void => settle({ kind: 'failed', error });
    const onExit = (code: number): void =>
      settle({
        kind: 'failed',
        error: new Error(`the thread exited (code ${code}) before it responded`),
      });
    const cancelDeadline = watchTimeBudget(worker, budgetMs, () =>
      settle({ kind: 'overdue', budgetMs }),
    );
    expired.addEventListener('abort', abandon);
    worker.on('message', onMessage).on('error', onError).on('exit', onExit);
    worker.postMessage({ ...task, builds: listBuilds() });
  });
}
