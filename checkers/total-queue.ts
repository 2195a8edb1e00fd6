import type { Checker } from '../core/verdict/checker.ts';
import { type Delivery, checkQueueDelivery, hasExtraElements } from './queue-account.ts';

export interface QueueOptions {
  /** `at-least-once` allows duplicates, and `at-most-once` allows losses. Default: `exactly-once`. */
  readonly delivery?: Delivery;
}

const summaries: Readonly<Record<Delivery, string>> = {
  'exactly-once': 'every acknowledged element came out of the queue once, and nothing else did',
  'at-least-once': 'every acknowledged element came out of the queue, and nothing else did',
  'at-most-once': 'only enqueued elements came out of the queue, and none of them twice',
};

/**
 * Checks that every acknowledged element is dequeued, none twice, and that nothing else is
 * dequeued. Order does not matter. The run must finally empty the queue (with `drain`, or with
 * dequeues until one returns null); otherwise the verdict is `unknown`. Based on Jepsen's
 * `total-queue` checker.
 */
export function totalQueue({ delivery = 'exactly-once' }: QueueOptions = {}): Checker {
  const options = { checker: 'total-queue', delivery, drained: true } as const;
  return {
    name: 'total-queue',
    summary: summaries[delivery],
    isIrrevocable: hasExtraElements(delivery),
    check: (history) => checkQueueDelivery(history, options),
  };
}
