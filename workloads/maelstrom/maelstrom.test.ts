import { describe, expect, it } from 'vitest';
import type { Op, OpEvent } from '../../core/history/event.ts';
import { historyOf } from '../../core/history/history.ts';
import type { Json } from '../../core/json.ts';
import type { Validity } from '../../core/verdict/verdict.ts';
import { standardWorkloads as workloads } from '../index.ts';

/** An operation on a node, with what it returned. */
type Done = readonly [node: string, op: string, asked: Json, answered: Json, key?: string];

function checkEvents(name: string, done: readonly Done[]) {
  const workload = workloads[name]!;
  const events = done.flatMap(([node, op, asked, answered, key], at): OpEvent[] => {
    const common = {
      process: Number(node.slice(1)),
      node,
      op,
      ...(key === undefined ? {} : { key }),
    };
    return [
      { ...common, index: 2 * at, timeNs: 2 * at, phase: 'invoke', value: asked },
      { ...common, index: 2 * at + 1, timeNs: 2 * at + 1, phase: 'ok', value: answered },
    ];
  });
  const options = { keys: 2, opsPerKey: 20, readRatio: 0.5, concurrency: 3 };
  return workload.checker(options).check(historyOf(events));
}

/** A poll of the log k0 from its beginning, with the offsets and messages that it returned. */
function poll(...pairs: readonly (readonly [offset: number, message: number])[]): Done {
  return ['n2', 'poll', { k0: 0 }, { k0: pairs }];
}

function send(message: number, offset: number): Done {
  return ['n1', 'send', message, offset, 'k0'];
}

const cases: readonly (readonly [string, string, Validity, readonly Done[]])[] = [
  ['echo', 'the same text', 'valid', [['n1', 'echo', 'a', 'a']]],
  ['echo', 'the text inside an object', 'invalid', [['n1', 'echo', 'a', { echo: 'a' }]]],
  [
    'unique-ids',
    'an identifier twice',
    'invalid',
    [
      ['n1', 'generate', null, 7],
      ['n2', 'generate', null, 7],
    ],
  ],
  [
    'broadcast',
    'a read before it came',
    'valid',
    [
      ['n1', 'broadcast', 1, 1],
      ['n2', 'read', null, []],
      ['n2', 'read', null, [1]],
    ],
  ],
  [
    'broadcast',
    'a node that never receives a message',
    'invalid',
    [
      ['n1', 'broadcast', 1, 1],
      ['n2', 'read', null, []],
      ['n1', 'read', null, [1]],
    ],
  ],
  [
    'g-set',
    'an element from nowhere',
    'invalid',
    [
      ['n1', 'add', 1, 1],
      ['n1', 'read', null, [1, 2]],
    ],
  ],
  [
    'pn-counter',
    'an old sum, then the right one',
    'valid',
    [
      ['n1', 'add', 3, 3],
      ['n1', 'add', -1, -1],
      ['n2', 'read', null, 3],
      ['n2', 'read', null, 2],
    ],
  ],
  [
    'pn-counter',
    'an old sum to the end',
    'invalid',
    [
      ['n1', 'add', 3, 3],
      ['n1', 'add', -1, -1],
      ['n1', 'read', null, 2],
      ['n2', 'read', null, 3],
    ],
  ],
  [
    'txn-list-append',
    'an append that got lost',
    'invalid',
    [
      ['n1', 'txn', [['append', 1, 1]], [['append', 1, 1]]],
      ['n1', 'txn', [['r', 1, null]], [['r', 1, null]]],
    ],
  ],
  [
    'txn-rw-register',
    'a write that got lost',
    'invalid',
    [
      ['n1', 'txn', [['w', 1, 1]], [['w', 1, 1]]],
      ['n1', 'txn', [['r', 1, null]], [['r', 1, null]]],
    ],
  ],
  ['kafka', 'offsets with gaps', 'valid', [send(7, 0), send(8, 5), poll([0, 7], [5, 8])]],
  ['kafka', 'a message left out', 'invalid', [send(7, 0), send(8, 1), poll([1, 8])]],
  ['kafka', 'two messages at one offset', 'invalid', [send(7, 0), send(8, 0), poll([0, 8])]],
  ['kafka', 'a message at two offsets', 'invalid', [send(7, 0), poll([0, 7], [1, 7])]],
  ['kafka', 'messages in no order', 'invalid', [send(7, 0), send(8, 1), poll([1, 8], [0, 7])]],
  [
    'kafka',
    'more committed than any client did',
    'invalid',
    [
      send(7, 0),
      ['n1', 'commit_offsets', { k0: 0 }, { k0: 0 }],
      ['n2', 'list_committed_offsets', ['k0'], { k0: 4 }],
    ],
  ],
];

it.each(cases)('%s: %s is %s', async (name, _, valid, done) => {
  expect((await checkEvents(name, done)).valid).toBe(valid);
});

it('echo reports another text under the field names of saved runs', async () => {
  expect(await checkEvents('echo', [['n1', 'echo', 'a', 'b']])).toMatchObject({
    valid: 'invalid',
    details: { changed: { count: 1, examples: [{ index: 1, sent: 'a', got: 'b' }] } },
  });
});

describe('the final reads of a grow-only set', () => {
  const broadcast = workloads.broadcast!;
  const options = { keys: 2, opsPerKey: 20, readRatio: 0.5, concurrency: 2 };
  const event = (process: number, phase: OpEvent['phase'], op: Op, timeNs = 0): OpEvent => ({
    index: 0,
    timeNs,
    process,
    phase,
    ...op,
  });

  it('continue until each worker has seen everything, or for ten seconds', () => {
    const added = historyOf([event(0, 'ok', { op: 'broadcast', value: 1 })]);
    const context = (timeNs: number) => ({
      timeNs,
      free: [0, 1],
      workers: 2,
      rng: undefined as never,
    });
    let final = broadcast.finalGenerator!(options, added);
    const ask = (timeNs: number): unknown => {
      const next = final.next(context(timeNs));
      if (next.kind !== 'done') final = next.then;
      return next.kind === 'op' ? next.draw.worker : next.kind;
    };
    expect([ask(0), ask(0), ask(0)]).toEqual([0, 1, 'pending']);
    final = final.update(event(0, 'ok', { op: 'read', value: [1] }));
    final = final.update(event(3, 'ok', { op: 'read', value: [] }, 1e9));
    expect([ask(1.1e9), ask(1.6e9), ask(1.6e9)]).toEqual(['pending', 1, 'pending']);
    expect(ask(10e9)).toBe('done');
    final = final.update(event(3, 'ok', { op: 'read', value: [1] }, 2e9));
    expect(ask(2e9)).toBe('done');
  });
});
