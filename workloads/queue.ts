import type { OpGenerator } from '../core/generator.ts';
import type { Workload, WorkloadOptions } from '../core/workload.ts';
import { checkedBy } from './checked-by.ts';
import { drainQueues } from './drain-queues.ts';
import { listUsedKeys } from './final-reads.ts';
import { unfold } from './generators/combinators.ts';
import { createQueueTest } from './queue-smoke-test.ts';

/** By default, duplicates are allowed and losses are not: most queues deliver at least once. */
export const queue: Workload = {
  name: 'queue',
  summary: 'enqueue and dequeue, checked for at-least-once, exactly-once or at-most-once delivery',
  operations: ['enqueue', 'dequeue'],
  generator: generateTraffic,
  smokeTest: createQueueTest,
  finalGenerator: ({ concurrency }, history) =>
    drainQueues({ queues: listUsedKeys(history), workers: concurrency }),
  ...checkedBy('total-queue', () => ({ delivery: 'at-least-once' })),
};

/**
 * Slightly more is enqueued than dequeued, so that the queues are not empty when a fault is
 * injected.
 */
const enqueueShare = 0.6;

function generateTraffic({ keys, firstValue = 1 }: WorkloadOptions): OpGenerator {
  return unfold(firstValue, (fresh, rng) => {
    const key = rng.int(0, keys - 1);
    return rng.float() < enqueueShare
      ? [{ op: 'enqueue', key, value: fresh }, fresh + 1]
      : [{ op: 'dequeue', key, value: null }, fresh];
  });
}
