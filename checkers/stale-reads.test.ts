import { expect, it } from 'vitest';
import type { Json } from '../core/json.ts';
import { linearizable } from './linearizability/index.ts';
import { createBundledModel } from './models/index.ts';
import { allowStaleReads } from './stale-reads.ts';
import { type Step, createHistory, final, read } from './testing/steps.ts';

const write = (value: Json, phase: Step['phase'] = 'ok'): Step => ({ op: 'write', value, phase });
const cas = (from: Json, to: Json): Step => ({ op: 'cas', value: [from, to] });
const remove: Step = { op: 'delete', value: null };

it.each([
  ['stale reads', 'valid', [write(1), write(2), read(1), read(null), final(2)]],
  ['a stale read of a deleted value', 'valid', [write(1), remove, read(1), final(null)]],
  ['a read of an indeterminate write', 'valid', [write(1), write(2, 'info'), read(2), final(1)]],
  [
    'replicas that disagree on an indeterminate write',
    'valid',
    [write(1), write(2, 'info'), final(2), final(1)],
  ],
  [
    'a stale read before the replicas had time to converge',
    'valid',
    [write(1), final(null, 99), final(1)],
  ],
  ['replicas that converged before the deadline', 'valid', [write(1), write(2), final(2, 1)]],
  ['a replica that lags before the deadline', 'unknown', [write(1), write(2), final(1, 99)]],
  ['an invented value before the deadline', 'invalid', [write(1), final(7, 1)]],
  ['a lost write', 'invalid', [write(1), write(2), read(2), final(1)]],
  [
    'a write that one replica never gets',
    'invalid',
    [write(1), write(2), final(2), final(1), final(2)],
  ],
  ['a lost delete', 'invalid', [write(1), remove, final(1)]],
  ['a lost update', 'invalid', [write(1), cas(1, 2), cas(1, 3), final(3)]],
  ['a value that was never written', 'invalid', [write(1), read(7), final(1)]],
  ['a value that was written only later', 'invalid', [read(1), write(1), final(1)]],
  ['a value whose write failed', 'invalid', [write(1), write(2, 'fail'), read(2), final(1)]],
  ['a key without a final read', 'unknown', [write(1), read(null)]],
])('with stale reads allowed, a history with %s is %s', async (_, expected, steps) => {
  const checker = allowStaleReads(linearizable(createBundledModel('kv')), {
    settleMs: 100,
    init: null,
  });
  const history = createHistory(steps.map((step) => ({ ...step, key: 'k' })));
  const { valid, summary } = await checker.check(history);
  expect(valid, summary).toBe(expected);
});
