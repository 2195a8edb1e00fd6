import { setTimeout as sleep } from 'node:timers/promises';

const tickMs = 20;

/**
 * Measures the time that the application has had in a case. It stands still while dtest holds the
 * application up, and falls behind on a machine so busy that timers are late.
 */
export class CaseClock implements Disposable {
  #elapsedMs = 0;
  #lastTickMs = performance.now();
  #suspensions = 0;
  readonly #timer = setInterval(() => this.#tick(), tickMs);

  get elapsedMs(): number {
    return this.#elapsedMs;
  }

  /** Stops the clock until the work ends. */
  async suspendDuring<Result>(work: Promise<Result>): Promise<Result> {
    this.#suspensions++;
    try {
      return await work;
    } finally {
      this.#suspensions--;
    }
  }

  /** Resolves with whether the work ended before the clock reached the deadline, which may move. */
  async endsBefore(work: Promise<unknown>, getDeadlineMs: () => number): Promise<boolean> {
    const ended = work.then(
      () => true,
      () => true,
    );
    do {
      if (await Promise.race([ended, sleep(tickMs, false)])) return true;
    } while (this.#elapsedMs < getDeadlineMs());
    return false;
  }

  /** Ends all waits. */
  [Symbol.dispose](): void {
    clearInterval(this.#timer);
    this.#elapsedMs = Infinity;
  }

  #tick(): void {
    const nowMs = performance.now();
    if (this.#suspensions === 0) this.#elapsedMs += Math.min(nowMs - this.#lastTickMs, 2 * tickMs);
    this.#lastTickMs = nowMs;
  }
}
