import type { Worker } from 'node:worker_threads';
import { threadUrl } from '../../core/entry-point.ts';
import type { ModelOrigin } from '../models/model.ts';
import type { DeciderPool, Job } from './decider-pool.ts';
import type { Decision } from './decider.ts';
import { type TimedOperation, toOperationArray } from './operations.ts';

/** A job as sent to a worker. Its operations are an array, because functions cannot be sent. */
export type JobMessage = Omit<Job, 'operations'> & {
  readonly operations: readonly TimedOperation[];
};

/** A worker's response to a job. */
export type WorkerResponse =
  | { readonly kind: 'decision'; readonly decision: Decision }
  | { readonly kind: 'failure'; readonly message: string };

/**
 * Creates a pool of worker threads, each of which takes the next job when it is free. A model
 * cannot be sent to a worker, so the worker recreates it from its origin. If the signal aborts, the
 * workers stop immediately.
 */
export function createDeciderThreads(origin: ModelOrigin, threads: number): DeciderPool {
  // Most checks need no thread, and should not wait for this module.
  const { Worker: Thread } = process.getBuiltinModule('node:worker_threads');
  const workers = Array.from(
    { length: threads },
    () =>
      new Thread(threadUrl('checkers/linearizability/search-thread.ts'), { workerData: origin }),
  );
  const close = async (): Promise<void> => {
    await Promise.all(workers.map((worker) => worker.terminate()));
  };
  return {
    close,
    async decide(jobs, report, signal) {
      const left = jobs.values();
      const aborted = Promise.withResolvers<null>();
      const stop = (): void => aborted.resolve(null);
      signal.addEventListener('abort', stop, { once: true });
      if (signal.aborted) stop();
      const runWorker = async (worker: Worker): Promise<void> => {
        for (const job of left) {
          const decision = await Promise.race([runOnWorker(worker, job), aborted.promise]);
          if (decision === null) return;
          report(job, decision);
        }
      };
      try {
        await Promise.all(workers.map(runWorker));
      } finally {
        signal.removeEventListener('abort', stop);
      }
    },
  };
}

/** Runs a job on a worker. Rejects if the job fails or the worker exits without responding. */
function runOnWorker(worker: Worker, job: Job): Promise<Decision> {
  return new Promise((resolve, reject) => {
    const settle = (): void => {
      worker.off('message', onMessage).off('error', onError).off('exit', onExit);
    };
    const onMessage = (response: WorkerResponse): void => {
      settle();
      if (response.kind === 'decision') resolve(response.decision);
      else reject(new Error(response.message));
    };
    const onError = (cause: Error): void => {
      settle();
      reject(new Error(`a checker thread failed: ${cause.message}`, { cause }));
    };
    const onExit = (code: number): void => {
      settle();
      reject(new Error(`a checker thread ended (code ${code}) before it responded`));
    };
    worker.on('message', onMessage).on('error', onError).on('exit', onExit);
    const message: JobMessage = { ...job, operations: toOperationArray(job.operations) };
    worker.postMessage(message);
  });
}
