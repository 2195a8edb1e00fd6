/** The options of `forEachConcurrent`. */
export interface ConcurrencyOptions {
  /** The number of concurrent jobs; at least 1. */
  readonly workers: number;
  /** Resolves when so many jobs may run at once. Default: at once. */
  readonly waitForWorkers?: (workers: number) => Promise<void>;
  /** No job starts after it is aborted. */
  readonly signal?: AbortSignal | undefined;
}

/**
 * Runs `work` for each job with bounded concurrency. Jobs are taken lazily, so the iterable may be
 * infinite or depend on earlier results. Rejects with the first error; no job starts after it, and
 * `failed` aborts for the jobs that are still running.
 */
export async function forEachConcurrent<Job>(
  jobs: Iterable<Job>,
  { workers, waitForWorkers, signal }: ConcurrencyOptions,
  work: (job: Job, failed: AbortSignal) => Promise<void>,
): Promise<void> {
  const left = jobs[Symbol.iterator]();
  const failed = new AbortController();
  const isOver = (): boolean => failed.signal.aborted || signal?.aborted === true;
  const ended = Promise.withResolvers<undefined>();
  const runWorker = async (number: number): Promise<void> => {
    if (waitForWorkers !== undefined) await Promise.race([waitForWorkers(number), ended.promise]);
    while (!isOver()) {
      const next = left.next();
      if (next.done === true) break;
      await work(next.value, failed.signal);
    }
    ended.resolve(undefined);
  };
  const stop = (error: unknown): never => {
    failed.abort();
    throw error;
  };
  await Promise.all(Array.from({ length: workers }, (_, at) => runWorker(at + 1).catch(stop)));
}

/** Like `forEachConcurrent`, but returns the results in the order of the jobs. */
export async function mapConcurrent<Job, Result>(
  jobs: readonly Job[],
  workers: number,
  work: (job: Job) => Promise<Result>,
): Promise<Result[]> {
  const results: Result[] = [];
  await forEachConcurrent(jobs.entries(), { workers }, async ([at, job]) => {
    results[at] = await work(job);
  });
  return results;
}
