import { type Clock, withSleep } from '../../core/time/clock.ts';
import { startTimer } from './timer.ts';

/** The number of paired clock readings. The tightest pair is used. */
const readings = 50;

/**
 * Returns a function that gives the nanoseconds since `epochNs`, consistently across threads.
 * `performance.now()` has a different origin in each thread, so it is calibrated against the
 * process-wide `hrtime`. Threads then agree to well below a microsecond.
 */
export function createThreadClock(epochNs: bigint): () => number {
  let closestNs = Infinity;
  let offsetNs = 0;
  for (let reading = 0; reading < readings; reading++) {
    const beforeNs = process.hrtime.bigint();
    const ownNs = performance.now() * 1e6;
    const afterNs = process.hrtime.bigint();
    const gapNs = Number(afterNs - beforeNs);
    if (gapNs >= closestNs) continue;
    closestNs = gapNs;
    offsetNs = Number(beforeNs - epochNs) + gapNs / 2 - ownNs;
  }
  return () => performance.now() * 1e6 + offsetNs;
}

/** Creates a `Clock` from a time source and this thread's timers. */
export function createClock(nowNs: () => number): Clock {
  return withSleep({ nowNs, after: startTimer });
}
