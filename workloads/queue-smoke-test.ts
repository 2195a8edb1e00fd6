import type { Op, Outcome } from '../core/history/event.ts';
import type { Json } from '../core/json.ts';
import {
  type SmokeProblem,
  type SmokeSession,
  type SmokeTest,
  type VisibilityTest,
  readDeadlineMs,
} from '../core/workload/smoke-test.ts';
import type { WorkloadOptions } from '../core/workload/workload.ts';
import {
  describeNoSuccess,
  firstSmokeValue,
  firstVisibilityValue,
  keysIgnored,
  quote,
  required,
  sendUntilOk,
} from './smoke-steps.ts';

const dequeue: Op = { op: 'dequeue', key: 0, value: null };

export function createQueueTest({ checkerOptions }: WorkloadOptions): SmokeTest {
  return {
    did: 'dequeue, enqueue an element, then dequeue it',
    run: testQueue,
    visibility: checkerOptions?.delivery === 'at-most-once' ? undefined : createQueueVisibility(),
  };
}

/** If only some elements are lost, the client is right and the run will report the violation. */
const maxElements = 3;

async function testQueue(session: SmokeSession): Promise<SmokeProblem | null> {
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
  let isShared = false;
  const isTaken = async (): Promise<boolean> => {
    const other = session.usesKeys() ? await session.send({ ...dequeue, key: 1 }) : undefined;
    isShared = other?.phase === 'ok' && elements.includes(other.value);
    if (isShared) return true;
    last = await session.send(dequeue);
    // An indeterminate dequeue may have taken the element.
    return last.phase === 'ok' ? last.value !== null : last.phase === 'info';
  };
  for (let attempt = 0; attempt < maxElements; attempt++) {
    if ((await sendUntilOk(session, enqueue)) === undefined) return describeNoSuccess('enqueue');
    if (await session.repeat(isTaken, readDeadlineMs / maxElements, required)) break;
  }
  if (isShared as boolean) return keysIgnored;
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

function createQueueVisibility(): VisibilityTest {
  let nextValue = firstVisibilityValue;
  return {
    update: 'enqueue',
    lookup: 'dequeue',
    mayBeLocal: true,
    async sendUpdate(writer) {
      const value = nextValue++;
      if ((await writer.send({ op: 'enqueue', key: 0, value })).phase !== 'ok') return 'refused';
      let mayBeTaken = false;
      return {
        async lookUp(client) {
          const outcome = await client.send(dequeue);
          mayBeTaken ||= outcome.phase === 'info';
          if (outcome.phase !== 'ok') return 'refused';
          if (outcome.value === value) return 'visible';
          return mayBeTaken && outcome.value === null ? 'inconclusive' : 'missing';
        },
      };
    },
  };
}
