import type { Clock } from '../../core/time/clock.ts';
import type { HistoryEvent } from '../../core/history/event.ts';
import type { Draw, FaultCounts, OpGenerator } from '../../core/workload/generator.ts';
import type { Rng } from '../../core/math/rng.ts';

/** Hands a generator's operations to workers, one at a time, each when it is due. */
export interface OpSource {
  /** The next operation for this worker, or null when there will be none for it. */
  take(worker: number): Promise<Draw | null>;
  /**
   * Counts the operations that were due before a time but never taken. Call it only after the end.
   */
  overdue(untilNs: number): number;
  update(event: HistoryEvent): void;
  /** Ends the source. Waiting workers get null. */
  stop(): void;
  /** Returns the generator of the operations that have not been handed out. */
  remaining(): OpGenerator;
}

export interface OpSourceOptions {
  readonly generator: OpGenerator;
  readonly clock: Clock;
  /** The run's clock, against which due times are given. */
  readonly nowNs: () => number;
  readonly countFaults?: () => FaultCounts;
  readonly rng: Rng;
  readonly workers: number;
  /** The number of operations after which it ends; 0 means no limit. */
  readonly maxOps: number;
}

/** Creates the scheduler that hands a generator's operations to workers when they are due. */
export function createOpSource(options: OpSourceOptions): OpSource {
  const { clock, nowNs, rng, workers } = options;
  let { generator } = options;
  let handedOut = 0;
  let isOver = false;
  // A function, because the source may be stopped during an `await`.
  const stopped = (): boolean => isOver;
  /** The workers that wait for a due time, and those that wait for any event. */
  const early: Sleepers = new Set();
  const idle: Sleepers = new Set();

  const sleepUntil = (untilNs: number, sleepers: Sleepers): Promise<void> =>
    new Promise((resolve) => {
      const wake = (): void => {
        cancel();
        sleepers.delete(wake);
        resolve();
      };
      const cancel = clock.after(Math.max(0, (untilNs - nowNs()) / 1e6), wake);
      sleepers.add(wake);
    });

  return {
    async take(worker) {
      while (!stopped()) {
        if (options.maxOps > 0 && handedOut >= options.maxOps) return null;
        const faults = options.countFaults?.();
        const next = generator.next({ timeNs: nowNs(), free: [worker], workers, rng, faults });
        if (next.kind === 'done') return null;
        generator = next.then;
        if (next.kind === 'pending') {
          await sleepUntil(next.untilNs ?? nowNs() + maxIdleNs, idle);
          continue;
        }
        if (++handedOut === options.maxOps) wakeAll(idle);
        const dueNs = next.draw.dueNs ?? 0;
        while (!stopped() && dueNs > nowNs()) await sleepUntil(dueNs, early);
        return stopped() ? null : next.draw;
      }
      return null;
    },
    overdue: (untilNs) => countOverdue(generator, untilNs, options),
    update(event) {
      const before = generator;
      generator = generator.update(event);
      if (generator !== before) wakeAll(idle);
    },
    stop() {
      isOver = true;
      wakeAll(early);
      wakeAll(idle);
    },
    remaining: () => generator,
  };
}

/** Counts the remaining operations of a generator that were due before a time. */
export function countOverdue(
  generator: OpGenerator,
  untilNs: number,
  { workers, rng }: OpSourceOptions,
): number {
  const free = Array.from({ length: workers }, (_, worker) => worker);
  let count = 0;
  for (let rest = generator; ; count++) {
    const next = rest.next({ timeNs: untilNs - 1, free, workers, rng });
    if (next.kind !== 'op' || (next.draw.dueNs ?? untilNs) >= untilNs) return count;
    rest = next.then;
  }
}

type Sleepers = Set<() => void>;

function wakeAll(sleepers: Sleepers): void {
  if (sleepers.size === 0) return;
  for (const wake of [...sleepers]) wake();
}

/** A pending generator without a time is polled after the next event, or after this long. */
export const maxIdleNs = 100e6;
