import { Worker } from 'node:worker_threads';
import { entryUrl } from '../../../core/entry-point.ts';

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
  readonly settings: SharedArrayBuffer;
  /** The time to fire, in nanoseconds on the round's clock. A negative value stops the thread. */
  readonly alarms: SharedArrayBuffer;
  readonly epochNs: bigint;
}

export const settingIndex = 0;
export const alarmIndex = 0;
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
  const settings = new SharedArrayBuffer(4);
  const alarms = new SharedArrayBuffer(8);
  const setting = new Int32Array(settings);
  const alarm = new BigInt64Array(alarms);
  const set = (timeNs: number): void => {
    Atomics.store(alarm, alarmIndex, BigInt(Math.ceil(timeNs)));
    Atomics.add(setting, settingIndex, 1);
    Atomics.notify(setting, settingIndex);
  };
  set(never);
  const workerData: MetronomeData = { settings, alarms, epochNs };
  const worker = new Worker(entryUrl('benchmark/load/thread/metronome.ts'), { workerData });
  let act = (): void => undefined;
  let lastNs = -Infinity;
  worker.on('message', (firedSetting: number) => {
    // Ignore a message for a time that has since been canceled or replaced.
    if (firedSetting !== Atomics.load(setting, settingIndex)) return;
    lastNs = nowNs();
    act();
  });
  await new Promise<void>((resolve, reject) =>
    worker.once('online', resolve).once('error', reject),
  );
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
      await new Promise<void>((resolve) => worker.once('exit', () => resolve()));
    },
  };
}
