import { type Key, isFaultEvent } from '../core/event.ts';
import type { OpGenerator } from '../core/generator.ts';
import type { History } from '../core/history.ts';
import type { Workload, WorkloadOptions } from '../core/workload.ts';
import { checkedBy } from './checked-by.ts';
import { drainQueues } from './drain-queues.ts';
import { createQueueTest } from './queue-smoke-test.ts';

/** By default, duplicates are allowed and losses are not: most queues deliver at least once. */
export const queue: Workload = {
  name: 'queue',
  summary: 'enqueue and dequeue, checked for at-least-once, exactly-once or at-most-once delivery',
  operations: ['enqueue', 'dequeue'],
  generator: (options) => traffic(options, options.firstValue ?? 1),
  smokeTest: createQueueTest,
  finalGenerator: ({ concurrency }, history) =>
    drainQueues({ queues: queuesIn(history), workers: concurrency }),
  ...checkedBy('total-queue', () => ({ delivery: 'at-least-once' })),
};

/**
 * Slightly more is enqueued than dequeued, so that the queues are not empty when a fault is
 * injected.
 */
const enqueueShare = 0.6;

function traffic(options: WorkloadOptions, fresh: number): OpGenerator {
  const self: OpGenerator = {
    next({ rng }) {
      const key = rng.int(0, options.keys - 1);
      const isNew = rng.float() < enqueueShare;
      const op = isNew ? { op: 'enqueue', key, value: fresh } : { op: 'dequeue', key, value: null };
      return { kind: 'op', draw: { op }, then: traffic(options, isNew ? fresh + 1 : fresh) };
    },
    update: () => self,
  };
  return self;
}

function queuesIn(history: History): readonly Key[] {
  const queues = new Set<Key>();
  for (const event of history.events()) {
    if (!isFaultEvent(event) && event.key !== undefined) queues.add(event.key);
  }
  return [...queues];
}
