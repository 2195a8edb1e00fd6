import type { ClientPool } from './client-pool.ts';

export interface PreloadOptions {
  readonly pool: Pick<ClientPool, 'preload' | 'disconnect'>;
  readonly slots: number;
  readonly thread: number;
  readonly threads: number;
  /** Total number of keys. Each thread writes a subset. */
  readonly keys: number;
  readonly nowNs: () => number;
}

/** Writes every key once before a round, so that reads find a value. */
export interface Preload {
  /** Rejects if no write succeeds for too long. */
  readonly done: Promise<void>;
  readonly free: (slot: number, isOk: boolean, pauseMs: number) => void;
  cancel(): void;
}

const deadlineMs = 30_000;

/**
 * Starts writing the initial value of each key before a benchmark round. An unsuccessful write is
 * retried. A client without a further key disconnects: a server with a worker for each connection
 * would otherwise never get to the clients that still wait, nor later to those of the round.
 */
export function startPreload(options: PreloadOptions): Preload {
  const { pool, slots, thread, threads, keys, nowNs } = options;
  const inFlight = new Map<number, number>();
  let next = thread;
  let lastGoodNs = nowNs();
  let isOver = false;
  const { promise: done, resolve, reject } = Promise.withResolvers<undefined>();

  const begin = (slot: number, key: number): void => {
    inFlight.set(slot, key);
    pool.preload(slot, key);
  };
  const proceed = (slot: number): void => {
    inFlight.delete(slot);
    if (next < keys) {
      const key = next;
      next += threads;
      begin(slot, key);
      return;
    }
    pool.disconnect(slot);
    if (inFlight.size === 0) resolve(undefined);
  };
  const retry = (slot: number, key: number): void => {
    if (!isOver) pool.preload(slot, key);
  };
  const free = (slot: number, isOk: boolean, pauseMs: number): void => {
    if (isOver) return;
    if (isOk) {
      lastGoodNs = nowNs();
      proceed(slot);
      return;
    }
    const key = inFlight.get(slot) ?? 0;
    if (nowNs() - lastGoodNs <= deadlineMs * 1e6) {
      setTimeout(() => retry(slot, key), pauseMs);
      return;
    }
    isOver = true;
    reject(
      new Error(
        `expected to write the keys before the round, but no write has succeeded for ${deadlineMs / 1000} s; does the system work?`,
      ),
    );
  };
  // Defer the start until the caller has installed `free` as its callback.
  queueMicrotask(() => {
    for (let slot = 0; slot < slots; slot++) proceed(slot);
  });
  return {
    done,
    free,
    cancel: () => {
      isOver = true;
      resolve(undefined);
    },
  };
}
