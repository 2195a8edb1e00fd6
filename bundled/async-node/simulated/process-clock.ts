/** The time that one reading takes. */
const readingMs = 0.001;

/**
 * The monotonic clock as a program sees it. The machine's clock stands still during a callback, so each
 * reading runs a little ahead of the last. Otherwise a loop that waits for the next millisecond would not end.
 */
export class ProcessClock {
  readonly #machineMs: () => number;
  #lastMs = -Infinity;

  constructor(machineMs: () => number) {
    this.#machineMs = machineMs;
  }

  read(): number {
    this.#lastMs = Math.max(this.#machineMs(), this.#lastMs + readingMs);
    return this.#lastMs;
  }

  /** Returns the time without advancing it. */
  peek(): number {
    return Math.max(this.#machineMs(), this.#lastMs);
  }

  /** Discards the readings of an observer, so that a run does not depend on how often it is inspected. */
  observe<Result>(act: () => Result): Result {
    const lastMs = this.#lastMs;
    const result = act();
    this.#lastMs = lastMs;
    return result;
  }
}
