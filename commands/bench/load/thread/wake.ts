import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { threadUrl } from '../../../../core/entry-point.ts';

/** A one-shot timer with sub-millisecond resolution. */
export interface Wake {
  /** Sets the timer, replacing any earlier time. */
  at(timeNs: number): void;
  onWake(act: () => void): void;
  cancel(): void;
}

/** Memory shared between the timer thread and its owner. */
export interface MetronomeData {
  /** Incremented whenever the timer is set, which interrupts the current wait. */
  readonly setting: Int32Array;
  /** The time to fire, in nanoseconds on the round's clock. A negative value stops the thread. */
  readonly alarm: BigInt64Array;
  readonly epochNs: bigint;
}

export const never = Number.MAX_SAFE_INTEGER;

/** Wake-ups closer together than this are coalesced, to limit overhead at high rates. */
const minGapNs = 100_000;

export interface Metronome extends Wake {
  end(): Promise<void>;
}

/**
 * Starts a worker thread that acts as a precise alarm timer for the load generator, and resolves
 * with its controls once it is running.
 */
export async function startMetronome(epochNs: bigint, nowNs: () => number): Promise<Metronome> {
  const setting = new Int32Array(new SharedArrayBuffer(4));
  const alarm = new BigInt64Array(new SharedArrayBuffer(8));
  const set = (timeNs: number): void => {
    Atomics.store(alarm, 0, BigInt(Math.ceil(timeNs)));
    Atomics.add(setting, 0, 1);
    Atomics.notify(setting, 0);
  };
  set(never);
  const workerData: MetronomeData = { setting, alarm, epochNs };
  const worker = new Worker(threadUrl('commands/bench/load/thread/metronome.ts'), { workerData });
  let act = (): void => undefined;
  let lastNs = -Infinity;
  worker.on('message', (firedSetting: number) => {
    // Ignore a message for a time that has since been canceled or replaced.
    if (firedSetting !== Atomics.load(setting, 0)) return;
    lastNs = nowNs();
    act();
  });
  await once(worker, 'online');
  return {
    at(timeNs) {
      set(Math.max(timeNs, lastNs + minGapNs));
    },
    onWake: (wanted) => {
      act = wanted;
    },
    cancel() {
      set(never);
    },
    async end() {
      set(-1);
      await once(worker, 'exit');
    },
  };
}
