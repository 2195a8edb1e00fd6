// A system file shares dtest's process, and so does every module of the application that it imports. Their
// code must not end the process: its exit code would pass for a verdict, and the results would be lost.
import { syncBuiltinESMExports } from 'node:module';
import { fileURLToPath } from 'node:url';
import { type CallSiteObject, getCallSites } from 'node:util';
import { exitIfFinal, isResultFinal } from './exit-after-healing.ts';
import { endAfterError, getFatalError, isEnding } from './interrupt.ts';

/** `process.exit` must not return to its caller, so it throws this. */
class RefusedExit extends Error {}

/** Turns an uncaught error and a call of `process.exit` into an orderly end. `report` prints the first one. */
export function guardProcess(report: (error: unknown) => void): void {
  const fail = (error: unknown): void => {
    if (getFatalError() !== undefined) return;
    report(error);
    endAfterError(error);
  };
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

function formatCallSite(site: CallSiteObject | undefined): string {
  if (site === undefined) return 'a callback';
  const { scriptName, lineNumber } = site;
  return `${scriptName.startsWith('file:') ? fileURLToPath(scriptName) : scriptName}:${lineNumber}`;
}
