// A system file shares dtest's process, and so does every module of the application that it imports. Their
// code must not end the process: its exit code would pass for a verdict, and the results would be lost.
import { syncBuiltinESMExports } from 'node:module';
import { fileURLToPath } from 'node:url';
import { type CallSiteObject, getCallSites } from 'node:util';
import { exitCodes } from '../../core/verdict/exit-codes.ts';
import { exitIfFinal, exitNow, isResultFinal } from './exit-after-healing.ts';
import { endAfterError, getFatalError, isEnding } from './interrupt.ts';

/** `process.exit` must not return to its caller, so it throws this. */
class RefusedExit extends Error {}

/** Set only in the program `dtest`. A test that runs a command shares its process with others. */
let reportError: ((error: unknown) => void) | undefined;

function fail(error: unknown): void {
  if (getFatalError() !== undefined) return;
  reportError?.(error);
  endAfterError(error);
}

/** Turns an uncaught error and a call of `process.exit` into an orderly end. `report` prints the first one. */
export function guardProcess(report: (error: unknown) => void): void {
  reportError = report;
  const onUncaught = (error: unknown): void => {
    if (!(error instanceof RefusedExit) && !isResultFinal()) fail(error);
  };
  // Without a listener, Node.js would exit with code 1, which means an invalid run. If the application's
  // listener called `process.exit`, it would exit with code 7.
  process.on('uncaughtExceptionMonitor', () => {
    process.removeAllListeners('uncaughtException').on('uncaughtException', onUncaught);
  });
  process.exit = (code) => {
    exitIfFinal();
    const error = new RefusedExit(
      `expected a result, but ${formatCallSite(getCallSites(2)[1])} called process.exit(${code ?? ''}); throw an error instead`,
    );
    // After a signal, this is the application's own graceful shutdown.
    if (!isEnding()) fail(error);
    throw error;
  };
  syncBuiltinESMExports();
}

/** Until it is disposed of, a user's function that loops ends the command too. */
export async function watchForLoops(): Promise<Disposable | undefined> {
  if (reportError === undefined) return undefined;
  const { guardAgainstLoops, maxBlockingMs } = await import('./loop-guard.ts');
  return guardAgainstLoops((canContinue) => {
    // The inspector's expression has no script, and lies between the guard's frames and those of the loop.
    const sites = getCallSites(maxFrames);
    const looping = sites.slice(sites.findIndex(({ scriptName }) => scriptName === '') + 1);
    const where = formatCallSite(looping.find(({ scriptName }) => !scriptName.startsWith('node:')));
    const error = new Error(
      `expected each function to return or to wait, but ${where} computed for ${maxBlockingMs / 1000} s; look for an endless loop there`,
    );
    if (!canContinue) {
      reportError?.(error);
      exitNow(exitCodes.error);
    }
    // The termination also drops the continuations that are waiting.
    setImmediate(fail, error);
  });
}

const maxFrames = 50;

function formatCallSite(site: CallSiteObject | undefined): string {
  if (site === undefined) return 'a callback';
  const { scriptName, lineNumber } = site;
  return `${scriptName.startsWith('file:') ? fileURLToPath(scriptName) : scriptName}:${lineNumber}`;
}
