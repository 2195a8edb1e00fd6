import { parentPort, workerData } from 'node:worker_threads';
import { type MetronomeData, never } from './wake.ts';
import { createThreadClock } from '../../../../worlds/shared/thread-clock.ts';

/**
 * A timer thread that sleeps until a given time and then posts a message. Event loop timers have
 * millisecond resolution; `Atomics.wait` is accurate to tens of microseconds and uses no CPU.
 */
const { setting, alarm, epochNs } = workerData as MetronomeData;
const nowNs = createThreadClock(epochNs);

for (;;) {
  const current = Atomics.load(setting, 0);
  const wakeAtNs = Number(Atomics.load(alarm, 0));
  if (wakeAtNs < 0) break;
  const leftMs = wakeAtNs === never ? Infinity : (wakeAtNs - nowNs()) / 1e6;
  if (leftMs > 0) {
    Atomics.wait(setting, 0, current, leftMs);
    continue;
  }
  parentPort?.postMessage(current);
  // Sleep until the timer is set again.
  Atomics.wait(setting, 0, current);
}
