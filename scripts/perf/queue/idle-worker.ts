import {
  type BatchResponse,
  type Batch,
  responseQueue,
  runsQueue,
} from '../../../commands/campaign/queue/batch.ts';
import { type QueueMessage, connectBroker } from '../../../commands/campaign/queue/broker.ts';
import type { Digest } from '../../../commands/campaign/digest.ts';

/** The typical wall-clock cost of a simulated minute. */
const wallMs = 70;

const digest: Digest = {
  outcome: 'valid',
  ok: 1000,
  fail: 0,
  info: 0,
  faults: {},
  virtualMs: 60_000,
  events: 30_000,
};

/** Starts a fake worker that responds immediately, standing in for a thousand threads. */
export async function idleWorker(url: URL): Promise<AsyncDisposable> {
  const resources = new AsyncDisposableStack();
  const broker = resources.use(await connectBroker(url));
  const respond = async (message: QueueMessage): Promise<void> => {
    const { id, campaign, runs } = message as Batch;
    const results = runs.map(() => ({ digest, wallMs }));
    const response: BatchResponse = { id, worker: 'idle', threads: 1000, results };
    await broker.put(responseQueue(campaign), [response]);
  };
  resources.use(
    broker.take(runsQueue, 200, respond, (refusal) => {
      throw refusal;
    }),
  );
  return resources;
}
