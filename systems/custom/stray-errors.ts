import { AsyncLocalStorage } from 'node:async_hooks';

/** Receives the uncaught errors of the code that it started. */
export interface ErrorOwner {
  readonly onStray: (error: unknown) => void;
}

/**
 * A process has only one capture callback, but may load several copies of dtest, such as a global
 * one and that of a project. They therefore share this storage.
 */
const ownersKey = Symbol.for('dtest.errorOwners');
const shared = globalThis as unknown as Record<symbol, AsyncLocalStorage<ErrorOwner> | undefined>;
const owners = (shared[ownersKey] ??= new AsyncLocalStorage<ErrorOwner>());

/**
 * Runs user code, and routes its uncaught asynchronous errors (an unhandled `error` event, a
 * throwing timer callback) to the owner. They would otherwise crash dtest.
 */
export function runWithOwner<Result>(owner: ErrorOwner, work: () => Result): Result {
  installCapture();
  return owners.run(owner, work);
}

/** Returns the owner of the code that is running, if it has one. */
export function getOwner(): ErrorOwner | undefined {
  return owners.getStore();
}

let isListening = false;

/**
 * A capture callback runs before any listener, such as a test runner's, which would report a failed
 * test. It is never removed, because user code may still throw after the run.
 */
function installCapture(): void {
  if (isListening || process.hasUncaughtExceptionCaptureCallback()) return;
  isListening = true;
  process.setUncaughtExceptionCaptureCallback((error) => {
    const owner = owners.getStore();
    if (owner === undefined) raise(error);
    else owner.onStray(error);
  });
}

/** Passes an error without an owner on to the default handling. */
function raise(error: unknown): void {
  const listeners = process.listeners('uncaughtException');
  for (const listener of listeners) listener(error as Error, 'uncaughtException');
  if (listeners.length > 0) return;
  process.setUncaughtExceptionCaptureCallback(null);
  setImmediate(() => {
    throw error;
  });
}
