// On real nodes, the functions of a system file run on dtest's own thread. If one loops, no timer and no
// handler of a signal can run again. A second thread notices that, and interrupts this one with the inspector.
import { executionAsyncId } from 'node:async_hooks';
import { Worker } from 'node:worker_threads';
import { threadUrl } from '../../core/entry-point.ts';
import { getOwner } from '../../systems/custom/stray-errors.ts';

export interface LoopGuardData {
  /** The main thread counts it up for as long as its event loop turns. */
  readonly beats: Int32Array;
  readonly beatIntervalMs: number;
  /** Is evaluated on the main thread while that is blocked. If it is true, the blocking code is terminated. */
  readonly expression: string;
}

const beatIntervalMs = 250;

/** It is CPU time, so waiting for a subprocess does not count. With less, a `setup` that hashes passwords could exceed it. */
export const maxBlockingMs = 10_000;

/**
 * Calls `onLoop` from within a user's function that has blocked this thread for too long, and then
 * terminates that function. Node.js survives this only in the continuation of a promise. Elsewhere,
 * `canContinue` is false, and `onLoop` must exit.
 */
export function guardAgainstLoops(onLoop: (canContinue: boolean) => void): Disposable {
  const beats = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  let blockedSinceMs: number | undefined;
  let hasLooped = false;
  const timer = setInterval(() => {
    blockedSinceMs = undefined;
    Atomics.add(beats, 0, 1);
  }, beatIntervalMs).unref();
  const inspect = (): boolean => {
    const { user, system } = process.threadCpuUsage();
    const usedMs = (user + system) / 1000;
    // A checker or a simulation may block the thread for minutes.
    const isUserCode = getOwner() !== undefined;
    blockedSinceMs = isUserCode ? (blockedSinceMs ?? usedMs) : undefined;
    if (blockedSinceMs === undefined) return false;
    // After the first loop, the other clients may well have the same one.
    hasLooped ||= usedMs - blockedSinceMs >= maxBlockingMs;
    if (hasLooped) onLoop(executionAsyncId() === 0);
    return hasLooped;
  };
  const key = 'dtest.inspectBlockedThread';
  Object.assign(globalThis, { [Symbol.for(key)]: inspect });
  const expression = `globalThis[Symbol.for('${key}')]()`;
  const workerData: LoopGuardData = { beats, beatIntervalMs, expression };
  const worker = new Worker(threadUrl('cli/shared/loop-guard-thread.ts'), { workerData });
  // Node.js can be built without the inspector.
  worker.on('error', () => undefined).unref();
  return {
    [Symbol.dispose]() {
      clearInterval(timer);
      void worker.terminate();
    },
  };
}
