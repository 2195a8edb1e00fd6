// `--time-limit` ends a campaign as SIGTERM does, except that the user has chosen this end, so it may pass.
import { setTimeout as sleep } from 'node:timers/promises';
import { Termination, abandonAfterTermination } from '../../core/concurrent/termination.ts';
import { startTimer } from '../../worlds/shared/timer.ts';

/**
 * After a termination, a cluster gets this long to stop, and its run to be checked. The summary needs the
 * rest of the time until a CI system sends SIGKILL.
 */
const graceMs = 5000;

/** The time of a campaign, which begins before its build. */
export class TimeLimit implements Disposable {
  /** Aborts at the limit, or at an interruption. */
  readonly signal: AbortSignal;
  /** Infinity if there is no limit. */
  readonly totalMs: number;
  readonly #startMs = performance.now();
  readonly #expiry = new Termination('--time-limit');
  readonly #cancel: () => void;

  constructor(totalMs: number, interrupted?: AbortSignal) {
    const expired = new AbortController();
    this.totalMs = totalMs;
    this.signal = AbortSignal.any([expired.signal, interrupted ?? []].flat());
    this.#cancel = startTimer(totalMs, () => expired.abort(this.#expiry));
  }

  get elapsedMs(): number {
    return performance.now() - this.#startMs;
  }

  /** Whether the limit has aborted the signal, and no interruption did before. */
  get isReached(): boolean {
    return this.signal.reason === this.#expiry;
  }

  /** Runs `work`, but waits for it only a little longer than the limit or a termination. */
  bound<Result>(work: () => Promise<Result>): Promise<Result | Termination> {
    const waitForGrace = (signal: AbortSignal) => sleep(graceMs, undefined, { signal });
    return abandonAfterTermination(this.signal, waitForGrace, work);
  }

  [Symbol.dispose](): void {
    this.#cancel();
  }
}
