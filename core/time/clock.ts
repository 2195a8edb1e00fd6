/** A source of time: real, or virtual in the simulator. A negative delay counts as 0. */
export interface Clock {
  /** Monotonic nanoseconds since an arbitrary origin; exact as a double for 104 days. */
  nowNs(): number;
  /** Resolves after the delay, or at once when the signal aborts; it never rejects. */
  sleep(delayMs: number, signal?: AbortSignal): Promise<void>;
  /** Runs the action after the delay. Returns a function that cancels it. */
  after(delayMs: number, act: () => void): () => void;
}

/** Completes a clock with a `sleep` that uses its timers. */
export function withSleep({ nowNs, after }: Omit<Clock, 'sleep'>): Clock {
  return {
    nowNs,
    sleep: (delayMs, signal) =>
      new Promise((resolve) => {
        if (signal?.aborted === true) {
          resolve();
          return;
        }
        const end = (): void => {
          cancel();
          signal?.removeEventListener('abort', end);
          resolve();
        };
        const cancel = after(delayMs, end);
        signal?.addEventListener('abort', end, { once: true });
      }),
    after,
  };
}
