// The entry point of the worker threads that `workers.ts` starts.
import { parentPort, workerData } from 'node:worker_threads';
import { messageOf } from '../../core/message-of.ts';
import { createBundledModel } from '../models/index.ts';
import type { ModelOrigin } from '../models/model.ts';
import { type Job, createJobDecider } from './decider-pool.ts';
import { toDecision } from './decider.ts';
import { operationsFrom } from './operations.ts';
import type { WorkerResponse, JobMessage } from './workers.ts';

const { name, init } = workerData as ModelOrigin;
const model = createBundledModel(name, init === undefined ? {} : { init });

parentPort?.on('message', (job: JobMessage) => {
  parentPort?.postMessage(runJob({ ...job, operations: operationsFrom(job.operations) }));
});

function runJob(job: Job): WorkerResponse {
  try {
    const decider = createJobDecider(model, job);
    if (decider === null) throw new Error(`expected a job for a search, got one for a monitor`);
    return { kind: 'decision', decision: toDecision(decider, decider.run(job.maxSteps)) };
  } catch (error) {
    return { kind: 'failure', message: messageOf(error) };
  }
}
