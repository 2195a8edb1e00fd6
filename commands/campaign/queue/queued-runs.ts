import { randomUUID } from 'node:crypto';
import type { Plan } from '../../../core/run/run.ts';
import type { WorkerStats } from '../../../results/campaign-progress.ts';
import type { Combination } from '../combinations.ts';
import { type SimulateAllOptions, type RunPool, createUnsaved } from '../pool.ts';
import {
  type BatchResponse,
  responseQueue,
  listOtherVersions,
  presenceName,
  runsQueue,
} from './batch.ts';
import { type Broker, connectBroker } from './broker.ts';
import { type QueuedJob, createDispatcher } from './dispatcher.ts';
import { type PackedRun, unpackRun } from './packed-run.ts';

/** Executes runs on remote workers, with the same interface as the local pool. */
export interface QueuedRuns extends AsyncDisposable {
  simulateAll<Job extends QueuedJob>(
    jobs: Iterable<Job>,
    options: SimulateAllOptions<Job>,
  ): Promise<void>;
  /** Saves a run that a worker returned to the results directory. */
  readonly save: RunPool['save'];
  /** Lists the workers that have responded. */
  workers(): readonly WorkerStats[];
}

export interface QueueOptions {
  readonly url: URL;
  readonly combinations: readonly Combination[];
  readonly onNote?: ((line: string) => void) | undefined;
}

const pollIntervalMs = 5000;

/**
 * Connects to a Redis queue, announces a campaign there, and returns a pool that executes its runs
 * on the queue's workers. Rejects if Redis is unreachable.
 */
export async function openQueuedRuns({
  url,
  combinations,
  onNote,
}: QueueOptions): Promise<QueuedRuns> {
  const broker = await connectBroker(url, onNote);
  const campaign = randomUUID();
  const name = presenceName('campaign', campaign);
  const workerStats = createWorkerStats();
  const warnNoWorkers = createNoWorkerWarning(broker, (line) => onNote?.(line));
  /** The files that workers returned, until they are saved or their plans are garbage-collected. */
  const returned = new WeakMap<Plan, PackedRun>();
  await broker.presence.announce(name);
  return {
    async save(plan, { store }) {
      const run = returned.get(plan);
      if (run === undefined) return createUnsaved('the worker did not return the files of a run');
      return { path: await unpackRun(run, store), failure: run.failure, problems: [] };
    },
    workers: workerStats.all,
    async simulateAll(jobs, { signal, onResult }) {
      const dispatcher = createDispatcher(jobs, {
        campaign,
        combinations,
        onResult,
        onRun: (plan, run) => returned.set(plan, run),
      });
      const over = Promise.withResolvers<undefined>();
      let isQuiet = false;
      const submitBatches = async (): Promise<void> => {
        if (signal?.aborted === true || dispatcher.isOver()) over.resolve(undefined);
        else await broker.put(runsQueue, dispatcher.next());
      };
      const handleResponse = async (response: BatchResponse): Promise<void> => {
        const { worker, refusal } = response;
        if (refusal !== undefined) throw new Error(`${worker} cannot simulate this: ${refusal}`);
        isQuiet = false;
        workerStats.add(response, dispatcher.handleResponse(response));
        await submitBatches();
      };
      /**
       * Redis may lose its last second of writes in a restart, so resubmit when nothing has
       * arrived. Batches that are still queued are not duplicated.
       */
      const poll = async (): Promise<void> => {
        await broker.presence.announce(name);
        if (workerStats.all().length === 0) await warnNoWorkers();
        if (isQuiet) await broker.put(runsQueue, [...dispatcher.out.values()]);
        isQuiet = true;
      };
      const pollTimer = setInterval(() => void poll().catch(over.reject), pollIntervalMs);
      signal?.addEventListener('abort', () => over.resolve(undefined), { once: true });
      await using _ = broker.take(
        responseQueue(campaign),
        responseConcurrency,
        (response) => handleResponse(response as BatchResponse).catch(over.reject),
        over.reject,
      );
      try {
        await submitBatches();
        await over.promise;
      } finally {
        clearInterval(pollTimer);
      }
    },
    async [Symbol.asyncDispose]() {
      await broker.presence.leave(name);
      await broker.deleteQueue(responseQueue(campaign));
      await broker[Symbol.asyncDispose]();
    },
  };
}

const responseConcurrency = 100;

/** Tracks the number of runs completed by each worker. */
function createWorkerStats() {
  const known = new Map<string, WorkerStats & { readonly heardMs: number }>();
  return {
    add({ worker: name, threads }: BatchResponse, more: number): void {
      const runs = (known.get(name)?.runs ?? 0) + more;
      known.set(name, { name, threads, runs, quietMs: 0, heardMs: performance.now() });
    },
    all: (): readonly WorkerStats[] =>
      [...known.values()].map(({ heardMs, ...share }) => ({
        ...share,
        quietMs: Math.round(performance.now() - heardMs),
      })),
  };
}

/** Creates a function that warns once that no worker of this version has responded. */
function createNoWorkerWarning(broker: Broker, warn: (line: string) => void): () => Promise<void> {
  let hasWarned = false;
  return async () => {
    if (hasWarned) return;
    hasWarned = true;
    const others = listOtherVersions(await broker.presence.list('worker'));
    const there = others.length === 0 ? '' : `, only some of dtest ${others.join(', ')}`;
    warn(`no worker of this version has answered yet${there}; start some with dtest worker`);
  };
}
