import type { HostFaults } from '../../../core/faults/host-faults.ts';
import type { Schedule } from '../schedule.ts';

export interface HostTime {
  readonly nowMs: () => number;
  readonly schedule: Schedule;
}

/** The loop resets a timer that fires early, so short timers let it notice a clock jump. */
const maxTimerMs = 20;

/**
 * Creates a monotonic clock that can jump forward and change its rate. `set` returns its offset
 * from real time.
 */
export function createSkewedClock(real: HostTime): HostTime & { set(faults: HostFaults): number } {
  let sinceMs = real.nowMs();
  let shownMs = sinceMs;
  let skew = { jumpedMs: 0, clockRate: 1 };
  const at = (realMs: number): number => shownMs + (realMs - sinceMs) * skew.clockRate;
  return {
    nowMs: () => at(real.nowMs()),
    schedule: {
      ...real.schedule,
      after: (delayMs, action) =>
        real.schedule.after(Math.min(maxTimerMs, delayMs / skew.clockRate), action),
    },
    set(next) {
      const realMs = real.nowMs();
      shownMs = at(realMs) + next.jumpedMs - skew.jumpedMs;
      sinceMs = realMs;
      skew = next;
      return shownMs - realMs;
    },
  };
}
