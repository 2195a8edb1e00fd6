import type { Draw } from '../../core/workload/generator.ts';
import { type OpSource, type OpSourceOptions, countOverdue, maxIdleNs } from './op-source.ts';
import type { ServingWorkers } from './serving-workers.ts';

/**
 * Creates a source for operations that fall due in the order in which they are drawn, as with a
 * rate. It draws one only after its predecessor was handed out, and for any of the waiting workers.
 * If each worker drew its own in advance, a `cas` would expect a value that was overwritten long
 * ago, and the holder of a lock would queue behind all others until its lease had expired.
 */
export function createPacedSource(options: OpSourceOptions, serving?: ServingWorkers): OpSource {
  const { clock, nowNs, rng, workers, maxOps } = options;
  let { generator } = options;
  let remainingOps = maxOps > 0 ? maxOps : Infinity;
  let isOver = false;
  /** The workers that wait for an operation, the longest waiting first. */
  const waiting = new Map<number, (draw: Draw | null | Promise<never>) => void>();
  /** The operation that has been drawn and is not yet due. */
  let upcoming: Draw | undefined;
  let cancelTimer = (): void => undefined;

  const dispatchAt = (timeNs: number): void => {
    cancelTimer = clock.after(Math.max(0, (timeNs - nowNs()) / 1e6), dispatchOrFail);
  };
  /** An error of a custom generator must reach the workers, because a timer has no caller. */
  const dispatchOrFail = (): void => {
    try {
      dispatch();
    } catch (error) {
      isOver = true;
      for (const resolve of waiting.values()) resolve(Promise.reject(toError(error)));
      waiting.clear();
    }
  };
  const dismissWorkers = (): void => {
    for (const resolve of waiting.values()) resolve(null);
    waiting.clear();
  };
  /** Returns undefined if there is no operation now; the workers then go on waiting, or are dismissed. */
  const drawNext = (free: readonly number[]): Draw | undefined => {
    const context = { timeNs: nowNs(), free, workers, rng, faults: options.countFaults?.() };
    const next = isOver || remainingOps === 0 ? undefined : generator.next(context);
    if (next === undefined || next.kind === 'done') {
      dismissWorkers();
      return undefined;
    }
    generator = next.then;
    if (next.kind === 'pending') {
      dispatchAt(next.untilNs ?? nowNs() + maxIdleNs);
      return undefined;
    }
    remainingOps--;
    return next.draw;
  };
  const dispatch = (): void => {
    cancelTimer();
    while (waiting.size > 0) {
      const free = serving?.sort([...waiting.keys()]) ?? [...waiting.keys()];
      upcoming ??= drawNext(free);
      if (upcoming === undefined) return;
      const { dueNs = 0 } = upcoming;
      const worker = upcoming.worker ?? free[0];
      if (worker === undefined) return;
      if (dueNs > nowNs()) {
        dispatchAt(dueNs);
        return;
      }
      const resolve = waiting.get(worker);
      if (resolve === undefined) return;
      waiting.delete(worker);
      resolve(upcoming);
      upcoming = undefined;
    }
  };

  return {
    take: (worker) =>
      new Promise((resolve) => {
        waiting.set(worker, resolve);
        dispatch();
      }),
    overdue: (untilNs) => countOverdue(generator, untilNs, options),
    update(event) {
      serving?.add(event);
      const before = generator;
      generator = generator.update(event);
      if (generator !== before && upcoming === undefined) dispatch();
    },
    stop() {
      isOver = true;
      upcoming = undefined;
      dispatch();
    },
    remaining: () => generator,
  };
}

function toError(thrown: unknown): Error {
  return thrown instanceof Error ? thrown : new Error(String(thrown));
}
