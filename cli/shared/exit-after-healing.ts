import { openClusters } from '../../worlds/existing/open-clusters.ts';
import { escapeOutput } from '../../reports/markup/terminal.ts';
import { messageOf } from '../../core/failure.ts';

/** `guardProcess` replaces `process.exit`. */
const exitProcess = process.exit.bind(process);

let isHealing = false;
let finalExitCode: number | undefined;

/** From here on, no callback of the user's code can change the exit code. */
function fixExitCode(exitCode: number): void {
  finalExitCode = exitCode;
  process.on('exit', () => (process.exitCode = exitCode));
}

export function isResultFinal(): boolean {
  return finalExitCode !== undefined;
}

/** Exits at once if the exit code is known already. */
export function exitIfFinal(): void {
  if (finalExitCode !== undefined) exitProcess(finalExitCode);
}

/** Exits without healing, which needs the event loop. */
export function exitNow(exitCode: number): never {
  fixExitCode(exitCode);
  return exitProcess(exitCode);
}

/**
 * Exits without unwinding the stack, but first heals every existing cluster: unlike a cluster that dtest started,
 * it stays in use afterwards. With `force`, a call during that healing exits immediately.
 */
export function exitAfterHealing(exitCode: number, { force = false } = {}): void {
  if (isHealing && !force) return;
  if (isHealing || openClusters.size === 0) exitNow(exitCode);
  isHealing = true;
  process.stderr.write(
    'dtest: healing the cluster before exiting; press Ctrl-C again to leave that to dtest clean\n',
  );
  const heals = [...openClusters].map(async (cluster) => {
    try {
      await cluster[Symbol.asyncDispose]();
    } catch (error) {
      process.stderr.write(`dtest: ${escapeOutput(messageOf(error))}\n`);
    }
  });
  void Promise.all(heals).then(() => exitNow(exitCode));
}

/**
 * Lets the process end by itself, unless something such as an open socket keeps it alive. `process.exit` can
 * deadlock with a compiler thread that is still busy (https://github.com/nodejs/node/issues/54918).
 */
export function exitWhenIdle(exitCode: number): void {
  if (isHealing || openClusters.size > 0) {
    exitAfterHealing(exitCode);
    return;
  }
  fixExitCode(exitCode);
  process.removeAllListeners('beforeExit');
  setTimeout(() => exitNow(exitCode), 100).unref();
}
