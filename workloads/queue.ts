import type { Op, OpEvent } from '../core/history/event.ts';
import type { Rng } from '../core/math/rng.ts';
import type { OpGenerator } from '../core/workload/generator.ts';
import type { Workload, WorkloadOptions } from '../core/workload/workload.ts';
import { checkedBy } from './checked-by.ts';
import { drainQueues } from './drain-queues.ts';
import { listUsedKeys } from './final-reads.ts';
import { unfold } from './generators/combinators.ts';
import { stateful } from './generators/stateful.ts';
import { createQueueTest } from './queue-smoke-test.ts';

const checking = checkedBy('total-queue', () => ({ delivery: 'at-least-once' }));

/** By default, duplicates are allowed and losses are not: most queues deliver at least once. */
export const queue: Workload = {
  name: 'queue',
  summary: 'enqueue and dequeue, checked for at-least-once, exactly-once or at-most-once delivery',
  values: 'items',
  operations: ['enqueue', 'dequeue'],
  generator: (options) =>
    options.keys > 1 ? generateWithReserve(options) : generateForOneQueue(options),
  smokeTest: createQueueTest,
  finalGenerator({ concurrency }, history) {
    // The reserve comes last, so that a failing node leaves no indeterminate dequeues on it.
    const queues = listUsedKeys(history).toSorted((one, other) => Number(one) - Number(other));
    return drainQueues({ queues, workers: concurrency });
  },
  ...checking,
  guarantee: (options) => ({
    ...checking.guarantee?.(options),
    keepsBacklog: !hasShortQueue(options),
  }),
};

/**
 * Slightly more is enqueued than dequeued, so that the queues are not empty when a fault is
 * injected.
 */
const enqueueShare = 0.6;

/** The fraction of the operations on long queues that enqueue to the reserve. It is part of `enqueueShare`. */
const reserveShare = 0.12;
/** It is below 1, because a full queue may accept nothing until a dequeue succeeds. */
const enqueueShareAfterError = 0.97;

/** The fractions of all operations that use the short queue, and of those that enqueue. */
const shortQueue = { share: 0.25, enqueueShare: 1 / 3 };

/**
 * A pipeline that recovers delivers the elements of its whole outage at once. At the usual share of
 * dequeues, clearing them would take about as long as the outage. So after some deliveries in a row,
 * this fraction of all operations dequeues from the short queue, until one finds it empty or fails.
 */
const catchUp = { afterDeliveries: 5, share: 0.8 };

interface ReserveState {
  /** The next value to enqueue. */
  readonly fresh: number;
  /** How many consecutive dequeues of the short queue have returned an element. */
  readonly deliveredInRow: number;
}

/**
 * On a real cluster, a fault waits until an element has arrived that was enqueued after the last
 * one. Behind a growing backlog that would take ever longer, so consumers keep the first queue short.
 */
function hasShortQueue({ keys, isRealTime }: WorkloadOptions): boolean {
  return isRealTime === true && keys >= 3;
}

/**
 * Each indeterminate dequeue excuses a missing element of its queue. The last queue is therefore a
 * reserve, which has no consumer until the drain.
 */
function generateWithReserve(options: WorkloadOptions): OpGenerator {
  const { keys, firstValue = 1 } = options;
  const reserve = keys - 1;
  const firstLongQueue = hasShortQueue(options) ? 1 : 0;
  const draw = (state: ReserveState, rng: Rng): [Op, ReserveState] => {
    const { fresh, deliveredInRow } = state;
    const create = (key: number, isEnqueue: boolean): [Op, ReserveState] =>
      isEnqueue
        ? [
            { op: 'enqueue', key, value: fresh },
            { deliveredInRow, fresh: fresh + 1 },
          ]
        : [{ op: 'dequeue', key, value: null }, state];
    if (deliveredInRow >= catchUp.afterDeliveries && rng.float() < catchUp.share)
      return create(0, false);
    if (hasShortQueue(options) && rng.float() < shortQueue.share)
      return create(0, rng.float() < shortQueue.enqueueShare);
    const choice = rng.float();
    const key = choice < reserveShare ? reserve : rng.int(firstLongQueue, reserve - 1);
    return create(key, choice < enqueueShare);
  };
  const observe = hasShortQueue(options) ? countDeliveries : undefined;
  return unfold({ fresh: firstValue, deliveredInRow: 0 }, draw, observe);
}

function countDeliveries(state: ReserveState, { op, key, phase, value }: OpEvent): ReserveState {
  if (op !== 'dequeue' || key !== 0) return state;
  const isDelivery = phase === 'ok' && value !== null;
  return { ...state, deliveredInRow: isDelivery ? state.deliveredInRow + 1 : 0 };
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
