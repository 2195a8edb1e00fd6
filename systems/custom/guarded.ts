import type { Node } from '../../core/cluster/cluster.ts';
import { stringify } from './outcomes.ts';
import { runWithOwner } from './stray-errors.ts';
import { runSimulatedHook } from './simulated/hooks.ts';

/**
 * A running call of user code. Uncaught errors are attributed to it, even after it has finished.
 */
export interface GuardedCall<Result> {
  readonly result: Promise<Result>;
  /** Rejects `result`, unless it has already settled. */
  end(error: unknown): void;
}

export interface GuardOptions {
  /** Called with each uncaught error of the work. */
  readonly onStray?: (error: unknown) => void;
  /** Present if the work runs in a simulated process. */
  readonly network?: Node['virtualNetwork'];
}

/** The virtual time in which a simulated process can react to an abort. */
const simulatedTurnMs = 1;

/**
 * Runs user code that may throw asynchronously or never finish, and returns its `result` promise
 * and an `end` function that rejects it. The promise also rejects just after the signal aborts.
 */
export function runGuarded<Result>(
  signal: AbortSignal,
  work: () => Result,
  { onStray, network }: GuardOptions = {},
): GuardedCall<Awaited<Result>> {
  const { promise, resolve, reject } = Promise.withResolvers<Awaited<Result>>();
  const end = (error: unknown): void => {
    reject(error instanceof Error ? error : new Error(stringify(error)));
  };
  // The user code sees the abort too, and gets one turn of the event loop to report its outcome.
  const onAbort = (): void => {
    const giveUp = (): void => end(signal.reason);
    if (network === undefined) setImmediate(giveUp);
    else network.clock.after(simulatedTurnMs, giveUp);
  };
  if (signal.aborted) onAbort();
  else signal.addEventListener('abort', onAbort, { once: true });
  const owner = {
    onStray(error: unknown) {
      end(error);
      onStray?.(error);
    },
  };
  // A synchronous throw becomes a rejection.
  const working = new Promise<Awaited<Result>>((done) => {
    done(runWithOwner(owner, work) as Awaited<Result>);
  });
  working.then(resolve, end);
  // The caller may no longer be awaiting the result.
  promise.catch(() => undefined);
  return { result: promise, end };
}

/** Runs the hook of a definition that has this name, for a real or a simulated node. */
export function runHook(
  name: string,
  node: Node | undefined,
  signal: AbortSignal,
  hook: () => unknown,
): Promise<unknown> {
  const network = node?.virtualNetwork;
  return network === undefined
    ? runGuarded(signal, hook).result
    : runSimulatedHook({ network, signal }, name, hook);
}

/** Runs the hook of a fault. In the simulator, one that needs the real world fails, and the run goes on. */
export function runFaultHook(
  name: string,
  node: Node | undefined,
  signal: AbortSignal,
  hook: () => unknown,
): Promise<unknown> {
  const network = node?.virtualNetwork;
  if (network === undefined) return runGuarded(signal, hook).result;
  return new Promise((resolve, reject) => {
    signal.addEventListener('abort', () => reject(signal.reason as Error), { once: true });
    runSimulatedHook({ network, signal }, name, hook, reject).then(resolve, reject);
  });
}
