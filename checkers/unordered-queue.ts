import type { Checker } from '../core/verdict/checker.ts';
import { type Delivery, checkQueueDelivery, hasExtraElements } from './queue-account.ts';
import type { QueueOptions } from './total-queue.ts';

const summaries: Readonly<Record<Delivery, string>> = {
  'exactly-once':
    'only enqueued elements came out, each once, and none was missing when the queue was found empty',
  'at-least-once':
    'only enqueued elements came out, and none was missing when the queue was found empty',
  'at-most-once': 'only enqueued elements came out, each once',
};

/**
 * Checks that only enqueued elements are dequeued, none twice, and that no acknowledged element is
 * missing when the queue is found empty. Order does not matter, and elements may remain at the end.
 * Based on Jepsen's `queue` checker with its unordered queue model.
 */
export function unorderedQueue({ delivery = 'exactly-once' }: QueueOptions = {}): Checker {
  const options = { checker: 'unordered-queue', delivery, drained: false } as const;
  return {
    name: 'unordered-queue',
    summary: summaries[delivery],
    isIrrevocable: hasExtraElements(delivery),
    check: (history) => checkQueueDelivery(history, options),
  };
}
