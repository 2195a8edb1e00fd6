import type { Clock } from '../../../core/time/clock.ts';

/** A clock whose timers fire only when the test says so. */
export interface ManualClock extends Pick<Clock, 'after'> {
  /** Fires all pending timers. */
  fireTimers(): void;
}

/**
 * Creates a test clock whose timers ignore their delay and run only when `fireTimers` is called.
 */
export function createManualClock(): ManualClock {
  const waiting = new Set<() => void>();
  return {
    after(_, act) {
      waiting.add(act);
      return () => void waiting.delete(act);
    },
    fireTimers() {
      for (const act of [...waiting]) {
        waiting.delete(act);
        act();
      }
    },
  };
}
