import { setTimeout as sleep } from 'node:timers/promises';
import type { Kubectl, KubectlProcess } from './kubectl.ts';

/** The state that all parts of one cluster share: whether it has failed or ended, and its subprocesses. */
export interface Lifecycle {
  /** Aborts when the cluster has failed or ended. Its reason is the error. */
  readonly signal: AbortSignal;
  /** Reports that dtest can no longer observe or control the cluster. Only the first call counts. */
  readonly fail: (error: unknown) => void;
  /** Starts a kubectl command, which is stopped at the latest when the cluster ends. */
  spawn(args: readonly string[]): KubectlProcess;
  /** Polls until the condition holds. Rejects at the deadline, and when the cluster fails or ends. */
  waitUntil(isDone: () => boolean, deadline?: Deadline): Promise<void>;
  end(): void;
}

export interface Deadline {
  readonly timeoutMs: number;
  /** Completes "expected …", as in "pod/kv-0 to start". */
  readonly expected: string;
  /** Describes the state at the deadline. */
  readonly describe?: () => string;
}

const pollIntervalMs = 25;

export function createLifecycle(kubectl: Kubectl, onFailure: (error: unknown) => void): Lifecycle {
  const controller = new AbortController();
  const { signal } = controller;
  const children = new Set<KubectlProcess>();
  const stopChildren = (): void => {
    for (const child of children) child.stop();
  };
  return {
    signal,
    fail(error) {
      if (signal.aborted) return;
      controller.abort(error);
      onFailure(error);
    },
    spawn(args) {
      signal.throwIfAborted();
      const child = kubectl.spawn(args);
      children.add(child);
      void child.ended.then(() => children.delete(child));
      return child;
    },
    async waitUntil(isDone, deadline) {
      const startMs = performance.now();
      for (;;) {
        signal.throwIfAborted();
        if (isDone()) return;
        if (deadline !== undefined && performance.now() - startMs > deadline.timeoutMs) {
          const { expected, timeoutMs, describe } = deadline;
          const state = describe === undefined ? '' : `, but ${describe()}`;
          throw new Error(`expected ${expected} within ${timeoutMs / 1000} s${state}`);
        }
        await sleep(pollIntervalMs);
      }
    },
    end() {
      controller.abort(new Error('the cluster has been stopped'));
      stopChildren();
    },
  };
}
