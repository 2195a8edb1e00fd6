import { join } from 'node:path';
import type { Clock } from '../../../../core/time/clock.ts';
import { rngOf } from '../../../../core/math/rng.ts';
import type { System } from '../../../../core/system/system.ts';
import { minWarmUpFraction } from '../../analysis/warm-up.ts';
import type { NodeAddresses, ThreadJob, ThreadSummary } from '../job.ts';
import { journalFileName } from '../../../../results/op-log/codes.ts';
import { createJournalEncoder } from '../../../../results/op-log/encoder.ts';
import { adoptCluster } from './adapter.ts';
import { createArrivals } from './arrivals.ts';
import { type ClientPool, createClientPool } from './client-pool.ts';
import { type HealthWatch, watchHealth } from './health.ts';
import { type JournalSink, createFileJournal, createMemoryJournal } from './journal-file.ts';
import { type Loop, createClosedLoop, createOpenLoop } from './loops.ts';
import { startPreload } from './preload.ts';
import { createClock, createThreadClock } from '../../../../worlds/shared/thread-clock.ts';
import { type Metronome, startMetronome } from './wake.ts';

/** One thread's part of a round, from the first connection to the last response. */
export interface PreparedRound {
  /** Resolves when the keys are preloaded. */
  readonly prepared: Promise<void>;
  go(fromNs: number, untilNs: number): Promise<ThreadSummary>;
  moveTo(nodes: readonly NodeAddresses[]): void;
  stop(): void;
}

export interface Listener {
  readonly onProgress: (ok: number, errors: number) => void;
  readonly onError: (error: Error) => void;
}

/** Journal flush interval. It bounds what is lost if the process is killed. */
const flushEveryMs = 50;
const sweepEveryMs = 20;
const progressEveryMs = 250;

/** Minimum number of clients for the preload, even if the round uses fewer. */
const minPreloadClients = 16;

/** Sets up one load thread for its part of a benchmark round. */
export function prepareRound(job: ThreadJob, system: System, listener: Listener): PreparedRound {
  const { thread, threads, load } = job;
  const clients = getClientRange(load.clients, thread, threads);
  const slots = Math.max(clients.count, Math.ceil(minPreloadClients / threads));
  const nowNs = createThreadClock(job.epochNs);
  const targets = job.nodes.map((node) => ({ ...node }));
  adoptCluster(system, job, targets);
  const journal = openJournal(job, listener);
  const encoder = createJournalEncoder({ schema: 1, thread, threads, slots }, nowNs, journal.take);
  const clock = createClock(nowNs);
  const pool = createClientPool({
    job,
    slots,
    targets,
    clock,
    encoder,
    firstClient: clients.first,
    system,
    onFree: (slot, isOk, pauseMs) => state.onFree(slot, isOk, pauseMs),
  });
  const wakes = load.kind === 'open' ? startMetronome(job.epochNs, nowNs) : null;
  const preload = startPreload({ pool, slots, thread, threads, keys: job.keys.count, nowNs });
  const timers = [
    setInterval(() => encoder.flush(), flushEveryMs),
    setInterval(() => pool.sweep(), sweepEveryMs),
    setInterval(() => listener.onProgress(pool.tally.ok, pool.tally.errors), progressEveryMs),
  ];
  const state: RoundState = {
    job,
    clients: clients.count,
    pool,
    clock,
    journal,
    wakes,
    stopped: new AbortController(),
    onFree: preload.free,
    async close() {
      for (const timer of timers) clearInterval(timer);
      await (await wakes)?.end();
      pool.close();
      encoder.flush();
      await Promise.all([journal.end(), system.driver.close?.()]);
    },
  };
  let hasBegun = false;
  return {
    prepared: preload.done.catch(async (error: unknown) => {
      await state.close();
      throw error;
    }),
    go(fromNs, untilNs) {
      hasBegun = true;
      return run(state, fromNs, untilNs);
    },
    moveTo: (nodes) => moveTargets(targets, nodes),
    stop: () => {
      state.stopped.abort();
      preload.cancel();
      if (!hasBegun) state.close().catch(listener.onError);
    },
  };
}

/** A node whose addresses may change after a restart. */
type MovingTarget = { -readonly [Field in keyof NodeAddresses]: NodeAddresses[Field] };

/** Updates the addresses that new connections use. */
function moveTargets(targets: MovingTarget[], nodes: readonly NodeAddresses[]): void {
  for (const { id, addresses } of nodes) {
    const target = targets.find((each) => each.id === id);
    if (target !== undefined) target.addresses = addresses;
  }
}

/** The state of a round in this thread. */
interface RoundState {
  readonly job: ThreadJob;
  /** Number of clients in this thread. */
  readonly clients: number;
  readonly pool: ClientPool;
  readonly clock: Clock;
  readonly journal: JournalSink;
  /** For an open loop. */
  readonly wakes: Promise<Metronome> | null;
  readonly stopped: AbortController;
  /** Gives an idle client its next operation: first from the preload, then from the loop. */
  onFree: (slot: number, isOk: boolean, pauseMs: number) => void;
  close(): Promise<void>;
}

function openJournal({ journalDir, thread }: ThreadJob, listener: Listener): JournalSink {
  if (journalDir === null) return createMemoryJournal();
  return createFileJournal(join(journalDir, journalFileName(thread)), listener.onError);
}

async function run(state: RoundState, fromNs: number, untilNs: number): Promise<ThreadSummary> {
  const { pool, clock, job, journal, stopped } = state;
  const wake = await state.wakes;
  await clock.sleep((fromNs - clock.nowNs()) / 1e6, stopped.signal);
  const health = watchHealth();
  const loop = createLoop(state, { fromNs, untilNs, health, wake });
  state.onFree = (slot, isOk, pauseMs) => {
    if (isOk) loop.free(slot);
    else setTimeout(() => loop.free(slot), pauseMs);
  };
  loop.start();
  await clock.sleep((untilNs - clock.nowNs()) / 1e6, stopped.signal);
  const unissued = loop.stop();
  const measured = health.end();
  await waitUntilIdle(pool, clock, job.timeoutMs);
  await state.close();
  return { unissued, health: measured, journal: journal.kept, regions: pool.regions };
}

interface LoopTimes {
  readonly fromNs: number;
  readonly untilNs: number;
  readonly health: HealthWatch;
  readonly wake: Metronome | null;
}

function createLoop({ pool, clock, job, clients }: RoundState, times: LoopTimes): Loop {
  const { thread, threads, load, seed } = job;
  const nowNs = (): number => clock.nowNs();
  const { fromNs, untilNs, health, wake } = times;
  // Start delays are ignored in the part of a round that is always warm-up.
  const settledNs = fromNs + minWarmUpFraction * (untilNs - fromNs);
  if (load.kind === 'closed' || wake === null) {
    // Over a distance, clients that start together would stay in step and share every batch.
    return createClosedLoop(pool, clients, job.places ? (settledNs - fromNs) / 2e6 : 0);
  }
  return createOpenLoop({
    pool,
    slots: clients,
    nowNs,
    untilNs,
    wake,
    onLate: (lateNs, dueNs) => {
      if (dueNs >= settledNs) health.late(lateNs);
    },
    arrivals: createArrivals({
      kind: load.arrivals,
      rate: load.rate,
      thread,
      threads,
      fromNs,
      rng: rngOf(seed, `arrivals of thread ${thread}`),
    }),
  });
}

/** Divides the clients evenly and returns one thread's range. */
function getClientRange(
  clients: number,
  thread: number,
  threads: number,
): { readonly first: number; readonly count: number } {
  const first = Math.floor((clients * thread) / threads);
  return { first, count: Math.floor((clients * (thread + 1)) / threads) - first };
}

/** Waits for in-flight operations, each of which completes or times out. */
async function waitUntilIdle(pool: ClientPool, clock: Clock, timeoutMs: number): Promise<void> {
  const deadlineNs = clock.nowNs() + (timeoutMs + 5000) * 1e6;
  while (pool.busy > 0) {
    if (clock.nowNs() > deadlineNs) {
      throw new Error(
        `expected every operation to end within ${timeoutMs} ms, but ${pool.busy} are still in flight`,
      );
    }
    await clock.sleep(5);
  }
}
