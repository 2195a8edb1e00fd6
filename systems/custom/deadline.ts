import type { Clock } from '../../core/clock.ts';

/** A signal that aborts after a timeout. Dispose of it to cancel the timer. */
export interface Deadline extends Disposable {
  readonly signal: AbortSignal;
}

/** Creates a signal that aborts after the timeout, unless it is disposed of first. */
export function createDeadline(clock: Pick<Clock, 'after'>, timeoutMs: number): Deadline {
  const controller = new AbortController();
  const cancelTimer = clock.after(timeoutMs, () => {
    controller.abort(new Error(`no answer within ${timeoutMs} ms`));
  });
  return { signal: controller.signal, [Symbol.dispose]: cancelTimer };
}
