import { expect, it } from 'vitest';
import type { Node } from '../../../core/cluster/cluster.ts';
import type { HistoryEvent } from '../../../core/history/event.ts';
import type { RunContext } from '../../run-context.ts';
import { classifyFailures, examineResponses, listLastFailures } from './refusals.ts';

type Step =
  | 'fault'
  | 'failed call'
  | [op: string, error: string | null, ms?: number, node?: string];

/** Returns what the operations of one client show about n1. */
function classify(steps: readonly Step[]): string {
  const events: HistoryEvent[] = [];
  let timeNs = 0;
  let sinceNs = 0;
  for (const step of steps) {
    timeNs += 1e6;
    if (step === 'failed call') {
      sinceNs = timeNs;
    } else if (step === 'fault') {
      events.push({
        index: 0,
        timeNs,
        process: 'nemesis',
        fault: 'disk',
        faultId: 0,
        phase: 'end',
        value: null,
      });
    } else {
      const [op, error, ms = 5, node = 'n1'] = step;
      const event = { index: 0, process: 0, op, key: 1, value: 1, node };
      events.push({ ...event, timeNs, phase: 'invoke' });
      timeNs += ms * 1e6;
      events.push({
        ...event,
        timeNs,
        ...(error === null ? { phase: 'ok' } : { phase: 'info', error }),
      });
    }
  }
  return classifyFailures(listLastFailures(events, ['n1'], sinceNs), 1e9);
}

const failure = ['fault', 'failed call', 'fault'] as const;

it.each<[string, string, Step[]]>([
  [
    'errors',
    'refuses writes and serves reads',
    [...failure, ['write', 'read-only'], ['read', null]],
  ],
  [
    'hangs',
    'refuses one write and then none',
    [...failure, ['write', 'full'], ['write', 'timeout', 2000]],
  ],
  ['hangs', 'has a client that gives up', [...failure, ['write', 'connection lost', 1000]]],
  ['hangs', 'refuses only reads', [...failure, ['write', 'timeout', 2000], ['read', 'busy']]],
  ['as-usual', 'serves again', [...failure, ['write', 'full'], ['write', null]]],
  ['as-usual', 'redirects as before', [['write', 'ask n2'], ...failure, ['write', 'ask n3']]],
  ['as-usual', 'failed only before the call', ['fault', ['write', 'refused'], ...failure]],
  ['as-usual', 'has a peer that refuses', [...failure, ['write', 'read-only', 5, 'n2']]],
  [
    'errors',
    'hung only under a fault',
    [...failure, ['read', 'timeout', 2000], 'fault', ['write', 'read-only']],
  ],
  ['errors', 'got no request since the last fault', [...failure, ['write', 'read-only'], 'fault']],
])('the responses are %s if a node %s', (expected, _, steps) => {
  expect(classify(steps)).toBe(expected);
});

it.each([
  ['errors', 'refuses to give its status', 5, undefined],
  ['hangs', 'gives no status in time', 500, undefined],
  ['hangs', 'refuses to give its status while updates hang', 5, 2000],
  ['errors', 'refuses both', 5, 5],
])(
  'without operations, the responses are %s if a node %s',
  async (expected, _, statusMs, updateMs) => {
    let timeNs = 0;
    const ask = () => {
      timeNs += statusMs * 1e6;
      return Promise.reject(new Error('no status'));
    };
    const context = {
      test: { plan: { timeoutMs: 2000 } },
      recorder: { nowNs: () => timeNs, history: () => ({ events: () => [] }) },
      workers: { nodes: ['n1'] },
      observer: { ask },
    } as unknown as RunContext;
    const failedUpdateNs = new Map(updateMs === undefined ? [] : [['n1', updateMs * 1e6]]);
    expect(await examineResponses(context, { id: 'n1' } as Node, { failedUpdateNs })).toBe(
      expected,
    );
  },
);
