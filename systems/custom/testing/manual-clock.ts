import { type Clock, withSleep } from '../../../core/time/clock.ts';

/** A clock whose timers fire only when the test says so. */
export interface ManualClock extends Clock {
  /** Fires all pending timers. */
  fireTimers(): void;
}

/**
 * Creates a test clock whose timers ignore their delay and run only when `fireTimers` is called.
 */
export function createManualClock(): ManualClock {
  const waiting = new Set<() => void>();
  const clock = withSleep({
    nowNs: () => 0,
    after(_, act) {
      waiting.add(act);
      return () => void waiting.delete(act);
    },
  });
  return {
    ...clock,
    fireTimers() {
      for (const act of [...waiting]) {
        waiting.delete(act);
        act();
      }
    },
  };
}
