import { expect, it } from 'vitest';
import type { Json } from '../core/json.ts';
import { convergentCounter } from './convergent-counter.ts';
import { type Step, createHistory, final, read } from './testing/steps.ts';

const add = (value: Json, phase: Step['phase'] = 'ok'): Step => ({ op: 'add', value, phase });
const finalOn = (node: string, value: Json, afterMs?: number): Step => ({
  ...final(value, afterMs),
  node,
});

it.each([
  [
    'stale reads',
    'valid',
    [add(1), add(1), read(null), read(1), finalOn('n1', 2), finalOn('n2', 2)],
  ],
  ['a stale read of a decrement', 'valid', [add(5), add(-2), read(-2), finalOn('n1', 3)]],
  ['an indeterminate update that counts', 'valid', [add(1), add(1, 'info'), finalOn('n1', 2)]],
  ['an indeterminate update that does not', 'valid', [add(1), add(1, 'info'), finalOn('n1', 1)]],
  ['replicas that agree before the deadline', 'valid', [add(1), finalOn('n1', 1, 1)]],
  ['a lost update', 'invalid', [add(1), add(1), finalOn('n1', 2), finalOn('n2', 1)]],
  ['an update that counts twice', 'invalid', [add(1), finalOn('n1', 2, 1)]],
  ['a failed update that counts', 'invalid', [add(1), add(1, 'fail'), finalOn('n1', 2)]],
  ['a read from the future', 'invalid', [read(1), add(1), finalOn('n1', 1)]],
  ['a read of a string', 'invalid', [add(1), read('1'), finalOn('n1', 1)]],
  ['diverged replicas', 'invalid', [add(1), add(1, 'info'), finalOn('n1', 1), finalOn('n2', 2)]],
  ['a replica that lags before the deadline', 'unknown', [add(1), finalOn('n1', 0, 99)]],
  ['no final read', 'unknown', [add(1), read(1)]],
  ['an amount that is not a number', 'unknown', [add('1'), finalOn('n1', 1)]],
])('a convergent counter with %s is %s', async (_, expected, steps) => {
  const checker = convergentCounter({ init: 0, settleMs: 100 });
  const { valid, summary } = await checker.check(createHistory(steps));
  expect(valid, summary).toBe(expected);
});
