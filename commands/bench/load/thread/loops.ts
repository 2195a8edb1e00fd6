import type { Arrivals } from './arrivals.ts';
import type { ClientPool } from './client-pool.ts';
import type { Wake } from './wake.ts';

/** Schedules the operations of a thread's clients. */
export interface Loop {
  start(): void;
  /** Notifies the loop that a client is idle. */
  free(slot: number): void;
  /** Stops starting operations. Returns how many were due but never found a free client. */
  stop(): number;
}

/**
 * Creates a closed loop: each client starts its next operation as soon as the previous one
 * completes. The clients join one after another during `rampMs`.
 */
export function createClosedLoop(pool: Pick<ClientPool, 'begin'>, slots: number, rampMs = 0): Loop {
  let isOver = false;
  const free = (slot: number): void => {
    if (!isOver) pool.begin(slot, -1);
  };
  return {
    start: () => {
      for (let slot = 0; slot < slots; slot++) {
        if (rampMs === 0) free(slot);
        else setTimeout(free, (rampMs * slot) / slots, slot);
      }
    },
    free,
    stop: () => {
      isOver = true;
      return 0;
    },
  };
}

export interface OpenLoopOptions {
  readonly pool: Pick<ClientPool, 'begin'>;
  readonly slots: number;
  readonly arrivals: Arrivals;
  readonly nowNs: () => number;
  /** No operation is due at or after this time. */
  readonly untilNs: number;
  readonly wake: Wake;
  /** Receives the start delay of each operation that did not wait for a client. */
  readonly onLate: (lateNs: number, dueNs: number) => void;
}

/**
 * Creates an open loop: operations start when they are due. If all clients are busy, operations
 * wait in FIFO order and keep their due time, from which latency is measured. This avoids
 * coordinated omission (Tene). The arrival sequence is independent of the responses, so the backlog
 * is just a position in it and needs no memory.
 */
export function createOpenLoop(options: OpenLoopOptions): Loop {
  const { pool, slots, arrivals, nowNs, untilNs, wake, onLate } = options;
  const free = createRing(slots);
  let isOver = false;

  const pump = (isFromWake: boolean): void => {
    while (!isOver && free.length > 0 && arrivals.nextNs < untilNs) {
      const dueNs = arrivals.nextNs;
      const lateNs = nowNs() - dueNs;
      if (lateNs < 0) {
        wake.at(dueNs);
        return;
      }
      // An operation found overdue when a client became idle waited for the client, not for a
      // timer.
      if (isFromWake) onLate(lateNs, dueNs);
      arrivals.advance();
      pool.begin(free.shift(), dueNs);
    }
  };
  wake.onWake(() => {
    pump(true);
  });
  return {
    start() {
      for (let slot = 0; slot < slots; slot++) free.push(slot);
      pump(true);
    },
    free(slot) {
      const hadFree = free.length > 0;
      free.push(slot);
      // If other clients were idle, the next operation is not yet due and its timer is set.
      if (!hadFree) pump(false);
    },
    stop() {
      // An operation may be due although its timer has not fired yet.
      pump(true);
      isOver = true;
      wake.cancel();
      let unissued = 0;
      const endNs = Math.min(untilNs, nowNs());
      while (arrivals.nextNs < endNs) {
        arrivals.advance();
        unissued++;
      }
      return unissued;
    },
  };
}

interface Ring {
  readonly length: number;
  push(slot: number): void;
  shift(): number;
}

/** A FIFO queue of idle clients, so that all connections stay warm. */
function createRing(capacity: number): Ring {
  const slots = new Uint32Array(capacity);
  let start = 0;
  let length = 0;
  return {
    get length() {
      return length;
    },
    push(slot) {
      slots[(start + length++) % capacity] = slot;
    },
    shift() {
      const slot = slots[start] ?? 0;
      start = (start + 1) % capacity;
      length--;
      return slot;
    },
  };
}
