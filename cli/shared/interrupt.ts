import { isatty } from 'node:tty';
import { exitAfterHealing } from './exit-after-healing.ts';
import { Termination } from '../../core/concurrent/termination.ts';
import { exitCodes } from '../../core/verdict/exit-codes.ts';
import { messageOf } from '../../core/message-of.ts';
import { maskSecrets } from '../../core/secrets/mask.ts';

/** The conventional exit code after SIGINT. */
export const interruptedCode = 130;

/** CI systems send SIGKILL about 10 s after their first signal. The last reports and the exit take some of that. */
const terminationDeadlineMs = 7000;
/** No SIGKILL follows an error, so a busy machine gets the time to check the run. */
const errorDeadlineMs = 30_000;

/**
 * npm passes on the SIGINT that the terminal has already sent to the whole group. With a shorter time, a busy
 * machine would make that copy count. With a longer one, an impatient user would have to press a third time.
 */
const repeatedInterruptMs = 1000;

/**
 * Whether a user can press Ctrl-C. Otherwise SIGINT comes from a program, as when GitHub cancels a job. Some
 * CI systems give their jobs a terminal, and say what they are in the variable `CI`.
 */
function hasUser(): boolean {
  const isCi = !['', '0', 'false'].includes(process.env.CI ?? '');
  return !isCi && [0, 1, 2].some((fd) => isatty(fd));
}

function listTerminationSignals(): readonly NodeJS.Signals[] {
  return hasUser() ? ['SIGTERM', 'SIGHUP'] : ['SIGTERM', 'SIGHUP', 'SIGINT'];
}

type SignalHandler = Disposable & { readonly signal: AbortSignal };

/** The outermost `watchTermination`, whose signal the ones inside it share. */
let watcher:
  | { readonly signal: AbortSignal; terminate(cause: NodeJS.Signals | 'an error'): void }
  | undefined;
let wasInterrupted = false;
let fatalError: string | undefined;

/** Whether a signal or an error is ending the command. */
export function isEnding(): boolean {
  return wasInterrupted || watcher?.signal.aborted === true;
}

/** Ends the command as SIGTERM does, after an error that no caller can catch. */
export function endAfterError(error: unknown): void {
  fatalError ??= maskSecrets(messageOf(error));
  if (watcher === undefined) exitAfterHealing(exitCodes.error);
  else watcher.terminate('an error');
}

/** Returns the message of the error that has ended the command, if one has. */
export function getFatalError(): string | undefined {
  return fatalError;
}

/** A violation still counts after such an error, but no other result does. */
export function applyFatalError(exitCode: number): number {
  return fatalError === undefined || exitCode === exitCodes.invalid ? exitCode : exitCodes.error;
}

/**
 * Handles SIGTERM, SIGHUP and a SIGINT that no user has sent, until it is disposed of, by aborting its signal
 * with a `Termination`. If the command has not ended by the deadline after SIGTERM or SIGINT, the process exits
 * with the code that `giveUp` resolves with. It first heals any existing cluster; the watchdog removes other clusters.
 */
export function watchTermination(
  giveUp: () => Promise<number> = () => Promise.resolve(exitCodes.unknown),
): SignalHandler {
  if (watcher !== undefined) return { signal: watcher.signal, [Symbol.dispose]: () => undefined };
  const controller = new AbortController();
  const terminationSignals = listTerminationSignals();
  const deadlines = new DisposableStack();
  const exit = async (): Promise<void> =>
    exitAfterHealing(applyFatalError(await giveUp().catch(() => exitCodes.error)));
  // A repeated signal changes nothing: `timeout` and npx pass on one that the whole group also gets.
  const terminate = (cause: NodeJS.Signals | 'an error'): void => {
    const deadlineMs = cause === 'an error' ? errorDeadlineMs : terminationDeadlineMs;
    if (cause !== 'SIGHUP') deadlines.use(setTimeout(() => void exit(), deadlineMs));
    controller.abort(new Termination(cause));
  };
  // A listener of the application may throw, which skips those after it.
  for (const name of terminationSignals) process.prependListener(name, terminate);
  watcher = { signal: controller.signal, terminate };
  return {
    signal: controller.signal,
    [Symbol.dispose]() {
      watcher = undefined;
      deadlines.dispose();
      for (const name of terminationSignals) process.off(name, terminate);
    },
  };
}

/**
 * Handles Ctrl-C and termination until it is disposed of. Either aborts the signal, and the command
 * stops in an orderly way. Any signal after Ctrl-C, and Ctrl-C after any signal, exits as soon as
 * any existing cluster is healed; the watchdog removes what is left.
 */
export function interruptible(onInterrupt: () => void): SignalHandler {
  const termination = watchTermination();
  if (!hasUser()) return termination;
  const terminationSignals = listTerminationSignals();
  const interruption = new AbortController();
  const signal = AbortSignal.any([termination.signal, interruption.signal]);
  const exit = (): void => exitAfterHealing(interruptedCode, { force: true });
  let isRepeated = false;
  const interrupt = (): void => {
    if (isRepeated) return;
    isRepeated = true;
    ignoreRepeatedInterrupts(() => (isRepeated = false));
    if (signal.aborted) {
      exit();
      return;
    }
    wasInterrupted = true;
    interruption.abort();
    for (const name of terminationSignals) process.prependListener(name, exit);
    onInterrupt();
  };
  process.prependListener('SIGINT', interrupt);
  return {
    signal,
    [Symbol.dispose]() {
      process.off('SIGINT', interrupt);
      for (const name of terminationSignals) process.off(name, exit);
      termination[Symbol.dispose]();
    },
  };
}

/** Keeps a copy of a SIGINT from killing the process, even if the first one has ended the work by then. */
function ignoreRepeatedInterrupts(onEnd: () => void): void {
  const ignore = (): void => undefined;
  const end = (): void => {
    process.off('SIGINT', ignore);
    onEnd();
  };
  process.on('SIGINT', ignore);
  // If the thread was busy for the whole time, the copy is still pending. Node.js delivers it before an immediate.
  setTimeout(() => setImmediate(end), repeatedInterruptMs).unref();
}
