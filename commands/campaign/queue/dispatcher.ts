import { randomUUID } from 'node:crypto';
import type { Plan } from '../../../core/run/run.ts';
import type { Combination } from '../combinations.ts';
import type { RunId } from '../run-order.ts';
import type { SimulateAllOptions, SimulationJob } from '../pool.ts';
import type { BatchResponse, Batch } from './batch.ts';
import type { PackedRun } from './packed-run.ts';

export type QueuedJob = SimulationJob & RunId;

/** Splits a campaign's jobs into batches, and accepts each response once. */
export interface Dispatcher {
  /** Returns new batches, up to the limit of outstanding ones. */
  next(): readonly Batch[];
  /** Handles a response. Returns the number of new results, which is 0 for a duplicate. */
  handleResponse(answer: BatchResponse): number;
  /** The outstanding batches. */
  readonly out: ReadonlyMap<string, Batch>;
  isOver(): boolean;
}

export interface DispatcherOptions<Job> {
  readonly campaign: string;
  readonly combinations: readonly Combination[];
  readonly onResult: SimulateAllOptions<Job>['onResult'];
  /** Called with the files of a returned run, before its result is reported. */
  readonly onRun: (plan: Plan, run: PackedRun) => void;
}

/** Maximum outstanding batches, which is enough for a thousand threads. */
const maxOutstanding = 2000;
const maxBatchSize = 50;
/**
 * The target duration of a batch. Shorter batches add overhead, and longer ones lose more work when
 * a worker dies.
 */
const batchMs = 1000;

/**
 * Creates a dispatcher that batches a campaign's jobs for workers and accepts each response once.
 */
export function createDispatcher<Job extends QueuedJob>(
  jobs: Iterable<Job>,
  { campaign, combinations, onResult, onRun }: DispatcherOptions<Job>,
): Dispatcher {
  const left = jobs[Symbol.iterator]();
  const out = new Map<string, Batch>();
  const jobsOf = new Map<string, readonly Job[]>();
  const known = { runs: 0, wallMs: 0 };
  let isExhausted = false;

  const take = (limit: number): readonly Job[] => {
    const taken: Job[] = [];
    while (taken.length < limit && !isExhausted) {
      const next = left.next();
      if (next.done === true) isExhausted = true;
      else taken.push(next.value);
    }
    return taken;
  };
  const batchSize = (): number =>
    known.runs === 0 ? 1 : Math.min(maxBatchSize, Math.ceil((batchMs * known.runs) / known.wallMs));

  return {
    out,
    isOver: () => isExhausted && out.size === 0,
    next() {
      const fresh: Batch[] = [];
      while (out.size < maxOutstanding) {
        const taken = take(batchSize());
        if (taken.length === 0) break;
        const batch = createBatch(campaign, combinations, taken);
        out.set(batch.id, batch);
        jobsOf.set(batch.id, taken);
        fresh.push(batch);
      }
      return fresh;
    },
    handleResponse({ id, results }) {
      const sent = jobsOf.get(id);
      // A duplicate: the batch was redelivered because its first worker seemed dead.
      if (sent === undefined) return 0;
      out.delete(id);
      jobsOf.delete(id);
      for (const [at, job] of sent.entries()) {
        const result = results[at];
        if (result === undefined)
          throw new Error(`expected ${sent.length} results, got ${results.length}`);
        known.runs++;
        known.wallMs += result.wallMs;
        if (result.run !== undefined) onRun(job.plan, result.run);
        onResult(job, result.digest, result.wallMs);
      }
      return sent.length;
    },
  };
}

function createBatch(
  campaign: string,
  combinations: readonly Combination[],
  jobs: readonly RunId[],
): Batch {
  const runs = jobs.map(({ combination, seed }) => ({ combination, seed }));
  const used = new Set(runs.map(({ combination }) => combination));
  const needed = combinations.flatMap((each, at) => (used.has(at) ? [[at, each] as const] : []));
  return { id: randomUUID(), campaign, combinations: Object.fromEntries(needed), runs };
}
