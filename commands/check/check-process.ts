// The parent's side of the subprocess (`apart.ts`) that checks histories. A subprocess can be stopped at
// any moment, even inside a sort or a user's model, and its parent survives when it runs out of memory.
import { type ChildProcess, fork } from 'node:child_process';
import { addAbortListener } from 'node:events';
import { isTimeout } from '../../checkers/work.ts';
import { entryUrl } from '../../core/entry-point.ts';
import type { CheckSettings, CheckedFile, CheckCallbacks } from './check-source.ts';
import { inputErrors } from '../../histories/check/input-errors.ts';
import type { PlainSource } from '../../histories/check/history-source.ts';
import type { CheckStep } from '../../histories/check/check-request.ts';
import type { Task, TaskName, TaskResult } from './tasks.ts';
import { killAfterExit } from '../../core/host/watchdog.ts';
import { listCheckFlags } from '../shared/v8-flags.ts';

export interface CheckJob {
  /** `retry` checks a history that did not fit into memory, as a stream if the checker can. */
  readonly kind: 'check' | 'retry';
  readonly source: PlainSource;
  readonly settings: CheckSettings;
}

export interface TaskJob<Name extends TaskName = TaskName> extends Omit<CheckJob, 'kind'> {
  readonly kind: 'task';
  readonly task: Task<Name>;
}

export type ParentMessage =
  | CheckJob
  | TaskJob
  | { readonly kind: 'stop'; readonly isTimeout: boolean };

export type ChildMessage =
  | { readonly kind: 'ready' }
  | { readonly kind: 'step'; readonly step: CheckStep }
  | { readonly kind: 'done'; readonly result: unknown }
  | { readonly kind: 'out-of-memory' }
  | Failure;

/** An error in the subprocess. Its class decides the exit code, and would be lost in a message. */
interface Failure {
  readonly kind: 'failed';
  /** The index of its class in `inputErrors`, or -1. */
  readonly classIndex: number;
  readonly name: string;
  readonly message: string;
}

type JobResult<Result> = { readonly result: Result } | 'out-of-memory' | 'stopped';

/** Runs jobs one at a time. The subprocess starts on demand and is reused until it fails. */
export interface CheckProcess extends AsyncDisposable {
  /** Resolves when a job would begin without the delay of starting Node.js, or if `signal` aborts. */
  start(signal: AbortSignal): Promise<void>;
  run(job: CheckJob, callbacks: CheckCallbacks): Promise<JobResult<CheckedFile>>;
  runTask<Name extends TaskName>(
    job: TaskJob<Name>,
    signal: AbortSignal,
  ): Promise<JobResult<TaskResult<Name>>>;
}

/** How long a job may take to report what it knows after its signal aborts. Then it is killed. */
const gracePeriodMs = 400;

/**
 * Creates a handle that runs checks and tasks in a child process, so that they can be killed. The
 * child is spawned on demand and killed on disposal.
 */
export function createCheckProcess(): CheckProcess {
  let current: Child | null = null;
  const acquire = (): Child => (current?.process.connected ? current : (current = spawnChild()));
  // Waiting for its end frees its memory for the next one, and lets `time` count its CPU time.
  const kill = async (): Promise<void> => {
    current?.process.kill('SIGKILL');
    await current?.ended;
    current = null;
  };
  const run = async <Result>(
    job: CheckJob | TaskJob,
    callbacks: CheckCallbacks,
  ): Promise<JobResult<Result>> => {
    const result = await runJob<Result>(acquire(), job, callbacks);
    if (typeof result === 'string') await kill();
    return result;
  };
  return {
    async start(signal) {
      const aborted = Promise.withResolvers<null>();
      using _listener = addAbortListener(signal, () => aborted.resolve(null));
      const { ready, ended } = acquire();
      await Promise.race([ready, ended, aborted.promise]);
    },
    run,
    runTask: (job, signal) => run(job, { signal, onProgress: () => undefined }),
    [Symbol.asyncDispose]: kill,
  };
}

interface Child {
  readonly process: ChildProcess;
  readonly ready: Promise<void>;
  readonly ended: Promise<'out-of-memory' | 'stopped' | Error>;
}

/** Every check loads this module, and loading execa would take a tenth of the time of a small one. */
function spawnChild(): Child {
  const child = fork(entryUrl('commands/check/apart.ts'), {
    execArgv: [...listCheckFlags(), ...listInheritedFlags()],
    stdio: ['ignore', 'inherit', 'pipe', 'ipc'],
    serialization: 'advanced',
  });
  killAfterExit(child);
  let isOutOfMemory = false;
  child.stderr?.setEncoding('utf8').on('data', (text: string) => {
    isOutOfMemory ||= /<--- Last few GCs|out of memory|invalid size error/i.test(text);
    if (!isOutOfMemory) process.stderr.write(text);
  });
  const explainEnd = (exitCode: number | null, signal: string | null): Awaited<Child['ended']> => {
    // If the whole machine runs out of memory, Linux kills the largest process.
    if (isOutOfMemory || signal === 'SIGKILL') return 'out-of-memory';
    if (signal !== null && stopSignals.includes(signal)) return 'stopped';
    return new Error(`expected a verdict, but the check ended with ${signal ?? exitCode}`);
  };
  return {
    process: child,
    ready: new Promise((resolve) => child.once('message', () => resolve())),
    ended: new Promise((resolve) => {
      child.on('error', (cause) =>
        resolve(new Error('expected a verdict, but the check ended with an error', { cause })),
      );
      child.once('close', (exitCode, signal) => resolve(explainEnd(exitCode, signal)));
    }),
  };
}

/** These flags of Node.js choose what it runs. The subprocess must not run the caller's program again. */
const programFlagWithValue = /^(?:-e|-p|-pe|--eval|--print|--input-type)$/;
const programFlag = /^(?:-[ep]$|-pe$|--(?:eval|print|input-type|inspect|test|watch))/;

/** The flags of this process that also apply to the subprocess, such as memory limits and loaders. */
function listInheritedFlags(): readonly string[] {
  return process.execArgv.filter(
    (flag, index, flags) =>
      !programFlag.test(flag) && !programFlagWithValue.test(flags[index - 1] ?? ''),
  );
}

/** A terminal or a CI runner sends these to the whole process group. */
const stopSignals: readonly string[] = ['SIGINT', 'SIGTERM', 'SIGHUP'];

async function runJob<Result>(
  child: Child,
  job: CheckJob | TaskJob,
  { signal, onProgress }: CheckCallbacks,
): Promise<JobResult<Result>> {
  if (signal.aborted) return 'stopped';
  const response = Promise.withResolvers<JobResult<Result> | Error>();
  const receive = (message: ChildMessage): void => {
    if (message.kind === 'step') onProgress(message.step);
    else if (message.kind === 'done') response.resolve({ result: message.result as Result });
    else if (message.kind === 'out-of-memory') response.resolve(message.kind);
    else if (message.kind === 'failed') response.resolve(restoreError(message));
  };
  // A message can only be lost if the subprocess has ended, which `child.ended` reports.
  const send = (message: ParentMessage): void =>
    void child.ready.then(() => child.process.send(message, () => undefined));
  child.process.on('message', receive);
  send(job);
  let graceTimer: NodeJS.Timeout | undefined;
  using _listener = addAbortListener(signal, () => {
    send({ kind: 'stop', isTimeout: isTimeout(signal) });
    // A task has no partial result.
    const delayMs = job.kind === 'task' ? 0 : gracePeriodMs;
    graceTimer = setTimeout(() => response.resolve('stopped'), delayMs);
  });
  const result = await Promise.race([response.promise, child.ended]);
  clearTimeout(graceTimer);
  child.process.off('message', receive);
  if (result instanceof Error) throw result;
  return result;
}

function restoreError({ classIndex, name, message }: Failure): Error {
  const errorClass = inputErrors[classIndex] ?? Error;
  return Object.assign(Reflect.construct<[string], Error>(Error, [message], errorClass), { name });
}
