import type { Clock } from '../../core/time/clock.ts';
import type { ConnectOptions, Timeout } from '../../core/system/system.ts';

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

interface TimeoutOptions extends Pick<ConnectOptions, 'timeoutMs' | 'onTimeout'> {
  readonly clock: Pick<Clock, 'after'>;
}

/** Creates the deadline of a client's operation, which `onTimeout` may postpone to get a late response. */
export function createOperationDeadline(
  { clock, timeoutMs, onTimeout }: TimeoutOptions,
  operation: Omit<Timeout, 'abort'>,
): Deadline {
  if (onTimeout === undefined) return createDeadline(clock, timeoutMs);
  const after: Clock['after'] = (delayMs, abort) =>
    clock.after(delayMs, () => onTimeout({ ...operation, abort }));
  return createDeadline({ after }, timeoutMs);
}
