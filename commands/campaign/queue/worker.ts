import { randomUUID } from 'node:crypto';
import { getHostname } from '../../../core/host/platform.ts';
import { plural } from '../../../reports/format.ts';
import { parseDuration } from '../../../plan/options/durations.ts';
import { UsageError, messageOf } from '../../../core/failure.ts';
import { validateOptions } from '../../../plan/options/accept.ts';
import type { Given } from '../../../core/options/option.ts';
import type { ProgressOptions } from '../../../plan/options/progress-options.ts';
import { queueOrigin } from '../../shared/saved-data/trust.ts';
import { NeedsLinux } from '../../../plan/worlds/needs-linux.ts';
import type { Planner } from '../combinations.ts';
import { type CampaignTrust, assertSameProgram, createSavedPlanner } from '../saved-planners.ts';
import {
  type BatchResponse,
  type Batch,
  responseQueue,
  listOtherVersions,
  presenceName,
  runsQueue,
} from './batch.ts';
import { connectBroker } from './broker.ts';
import { formatQueueAddress, parseQueueUrl } from './queue-url.ts';
import { type WorkerPool, createWorkerPool } from './worker-pool.ts';
import { workerOptions } from './worker-options.ts';

/** The options of `worker`: the flags of `dtest worker` in camel case, and progress callbacks. */
export interface WorkerOptions extends Given<typeof workerOptions>, ProgressOptions<WorkerStep> {}

/** The progress of a worker. */
export interface WorkerStep {
  readonly runs: number;
}

/** The final result of a worker. */
export interface WorkerResult extends WorkerStep {
  readonly schema: 2;
}

const pollIntervalMs = 5000;

/**
 * Executes runs from a queue until it is aborted or has been idle for `idle`. If a worker dies, its
 * batches are redelivered to another.
 */
export async function worker(call: WorkerOptions): Promise<WorkerResult> {
  const { signal, onProgress, onNote, ...given } = call;
  const {
    queue,
    workers: threads,
    idle,
    system = [],
    trustValues,
  } = validateOptions(workerOptions, given);
  const trust = { origin: queueOrigin, systems: system, trustValues };
  if (queue === undefined)
    throw new UsageError('expected --queue with the URL of a Redis server, got none');
  const url = parseQueueUrl(queue);
  const idleMs = idle === undefined ? Infinity : parseDuration(idle, '--idle');
  await using broker = await connectBroker(url, onNote);
  await using pool = createWorkerPool(threads);
  const host = `${getHostname()}:${process.pid}`;
  const name = presenceName('worker', randomUUID());
  onNote?.(`dtest worker · ${plural(threads, 'thread')} · campaigns in ${formatQueueAddress(url)}`);
  const over = Promise.withResolvers<undefined>();
  let runs = 0;
  let activeBatches = 0;
  let busyAtMs = performance.now();

  const work = async (batch: Batch): Promise<void> => {
    // The campaign may have ended since it queued the batch.
    if (!(await broker.presence.isPresent(presenceName('campaign', batch.campaign)))) return;
    activeBatches++;
    const done = await executeBatch(batch, pool, trust);
    const response: BatchResponse = { id: batch.id, worker: host, threads, ...done };
    await broker.put(responseQueue(batch.campaign), [response]);
    runs += response.results.length;
    activeBatches--;
    busyAtMs = performance.now();
    onProgress?.({ runs });
  };
  const reportedVersions = new Set<string>();
  const poll = async (): Promise<void> => {
    if (activeBatches === 0 && performance.now() - busyAtMs > idleMs) over.resolve(undefined);
    await broker.presence.announce(name);
    for (const version of listOtherVersions(await broker.presence.list('campaign'))) {
      if (!reportedVersions.has(version))
        onNote?.(`a campaign of dtest ${version} waits for workers of its version`);
      reportedVersions.add(version);
    }
  };

  signal?.addEventListener('abort', () => over.resolve(undefined), { once: true });
  const pollTimer = setInterval(
    () => void poll().catch(over.reject),
    Math.min(pollIntervalMs, idleMs),
  );
  try {
    await poll();
    await using _ = broker.take(
      runsQueue,
      threads,
      (batch) =>
        work(batch as Batch).catch((error: unknown) => {
          over.reject(error);
          if (error instanceof NeedsLinux) throw error;
        }),
      over.reject,
    );
    if (signal?.aborted !== true) await over.promise;
  } finally {
    clearInterval(pollTimer);
    await broker.presence.leave(name);
  }
  return { schema: 2, runs };
}

/** Executes a batch, or reports why it cannot: this machine may lack a file or Docker, or not trust the system. */
async function executeBatch(
  { combinations, runs }: Batch,
  pool: WorkerPool,
  trust: CampaignTrust,
): Promise<Pick<BatchResponse, 'results' | 'refusal'>> {
  try {
    const planners = new Map<number, Planner>();
    for (const [at, each] of Object.entries(combinations))
      planners.set(Number(at), await createSavedPlanner(each, trust));
    for (const planner of planners.values())
      assertSameProgram(planner, 'give the worker the same files');
    const plans = runs.flatMap(
      ({ combination, seed }) => planners.get(combination)?.planFor(seed) ?? [],
    );
    return { results: await pool.run(plans) };
  } catch (error) {
    // On a Mac, the worker continues in a container, and takes the batch again there.
    if (error instanceof NeedsLinux) throw error;
    return { results: [], refusal: messageOf(error) };
  }
}
