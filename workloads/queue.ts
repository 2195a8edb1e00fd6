import type { OpGenerator } from '../core/workload/generator.ts';
import type { Workload, WorkloadOptions } from '../core/workload/workload.ts';
import { checkedBy } from './checked-by.ts';
import { drainQueues } from './drain-queues.ts';
import { listUsedKeys } from './final-reads.ts';
import { unfold } from './generators/combinators.ts';
import { stateful } from './generators/stateful.ts';
import { createQueueTest } from './queue-smoke-test.ts';

/** By default, duplicates are allowed and losses are not: most queues deliver at least once. */
export const queue: Workload = {
  name: 'queue',
  summary: 'enqueue and dequeue, checked for at-least-once, exactly-once or at-most-once delivery',
  operations: ['enqueue', 'dequeue'],
  generator: (options) =>
    options.keys > 1 ? generateWithReserve(options) : generateForOneQueue(options),
  smokeTest: createQueueTest,
  finalGenerator({ concurrency }, history) {
    // The reserve comes last, so that a failing node leaves no indeterminate dequeues on it.
    const queues = listUsedKeys(history).toSorted((one, other) => Number(one) - Number(other));
    return drainQueues({ queues, workers: concurrency });
  },
  ...checkedBy('total-queue', () => ({ delivery: 'at-least-once' })),
};

/**
 * Slightly more is enqueued than dequeued, so that the queues are not empty when a fault is
 * injected.
 */
const enqueueShare = 0.6;

/** The fraction of all operations that enqueue to the reserve. It is part of `enqueueShare`. */
const reserveShare = 0.12;
/** It is below 1, because a full queue may accept nothing until a dequeue succeeds. */
const enqueueShareAfterError = 0.97;

/**
 * Each indeterminate dequeue excuses a missing element of its queue. The last queue is therefore a
 * reserve, which has no consumer until the drain.
 */
function generateWithReserve({ keys, firstValue = 1 }: WorkloadOptions): OpGenerator {
  const reserve = keys - 1;
  return unfold(firstValue, (fresh, rng) => {
    const choice = rng.float();
    const key = choice < reserveShare ? reserve : rng.int(0, reserve - 1);
    return choice < enqueueShare
      ? [{ op: 'enqueue', key, value: fresh }, fresh + 1]
      : [{ op: 'dequeue', key, value: null }, fresh];
  });
}

/** Without a reserve, a worker whose last operation failed rarely dequeues, so an outage excuses little. */
function generateForOneQueue({ concurrency, firstValue = 1 }: WorkloadOptions): OpGenerator {
  return stateful({
    init: { fresh: firstValue, isFailing: Array.from({ length: concurrency }, () => false) },
    next({ fresh, isFailing }, { worker, rng }) {
      const share = isFailing[worker] === true ? enqueueShareAfterError : enqueueShare;
      return rng.float() < share
        ? { op: { op: 'enqueue', key: 0, value: fresh }, state: { fresh: fresh + 1, isFailing } }
        : { op: { op: 'dequeue', key: 0, value: null } };
    },
    update: ({ fresh, isFailing }, { phase, process }) => ({
      fresh,
      isFailing: isFailing.with(process % concurrency, phase !== 'ok'),
    }),
  });
}
