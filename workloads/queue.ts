import { type Key, type Op, type Outcome, isFaultEvent } from '../core/event.ts';
import type { OpGenerator } from '../core/generator.ts';
import type { History } from '../core/history.ts';
import { type SmokeProblem, type SmokeSession, readDeadlineMs } from '../core/smoke-test.ts';
import type { Json } from '../core/json.ts';
import type { Workload, WorkloadOptions } from '../core/workload.ts';
import { checkedBy } from './checked-by.ts';
import { drainQueues } from './drain-queues.ts';
import { describeNoSuccess, firstSmokeValue, quote, sendUntilOk } from './smoke-tests.ts';

/** By default, duplicates are allowed and losses are not: most queues deliver at least once. */
export const queue: Workload = {
  name: 'queue',
  summary: 'enqueue and dequeue, checked for at-least-once, exactly-once or at-most-once delivery',
  operations: ['enqueue', 'dequeue'],
  generator: (options) => traffic(options, options.firstValue ?? 1),
  smokeTest: () => ({ did: 'dequeue, enqueue an element, then dequeue it', run: testQueue }),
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

/** If only some elements are lost, the client is right and the run will report the violation. */
const maxElements = 3;

async function testQueue(session: SmokeSession): Promise<SmokeProblem | null> {
  const dequeue = { op: 'dequeue', key: 0, value: null };
  const empty = await sendUntilOk(session, () => dequeue);
  if (empty === undefined) return describeNoSuccess('dequeue');
  if (empty !== null) {
    return {
      what: `a dequeue returned ${quote(empty)} before any enqueue`,
      advice:
        'Make the client return null for an empty queue: select the element with `-> field`, or declare this response as `absent`. If the service has only one queue, empty it in `setup`',
    };
  }
  const elements: Json[] = [];
  const enqueue = (): Op => {
    const value = firstSmokeValue + elements.length;
    elements.push(value);
    return { op: 'enqueue', key: 0, value };
  };
  let last: Outcome | undefined;
  const isTaken = async (): Promise<boolean> => {
    last = await session.send(dequeue);
    // An indeterminate dequeue may have taken the element.
    return last.phase === 'ok' ? last.value !== null : last.phase === 'info';
  };
  for (let attempt = 0; attempt < maxElements; attempt++) {
    if ((await sendUntilOk(session, enqueue)) === undefined) return describeNoSuccess('enqueue');
    if (await session.repeat(isTaken, readDeadlineMs / maxElements)) break;
  }
  if (last?.phase === 'ok' && last.value !== null && !elements.includes(last.value)) {
    return {
      what: `a dequeue returned ${quote(last.value)} instead of ${quote(firstSmokeValue)}`,
      advice:
        'Check that the enqueue contains the value, and that the dequeue returns it with its type',
    };
  }
  if (last?.phase === 'ok' && last.value !== null) return null;
  if (last?.phase === 'info' && last.reason !== 'unclear') return null;
  return {
    what: 'no dequeue returned an element that was enqueued',
    advice:
      'Check that both requests name the same queue, and that the client understands the response with an element',
  };
}

function queuesIn(history: History): readonly Key[] {
  const queues = new Set<Key>();
  for (const event of history.events()) {
    if (!isFaultEvent(event) && event.key !== undefined) queues.add(event.key);
  }
  return [...queues];
}
