import { expect, it } from 'vitest';
import { historyOf } from '../../core/history/history.ts';
import type { Verdict } from '../../core/verdict/verdict.ts';
import { brief } from '../testing/brief.ts';
import { isolation } from './isolation.ts';
import { briefTransactions } from './testing/brief-transactions.ts';
import { type WeakLevel, weakLevels } from './weak-levels.ts';

const checkHistory = (text: string, consistency: WeakLevel = 'causal') =>
  isolation({ consistency }).check(briefTransactions(text)) as Verdict;

it.each([
  ['transactions one after another', 'wx1 | rx1 wx2 \n - | - | rx2', 'causal', null],
  ['a causality violation', 'wx1 \n rx1 wy1 \n ry1 rx_', 'read-atomic', 'comes before'],
  [
    'a causality violation through sessions',
    'wx1 | wx2 | wy1 \n - | - | ry1 | rx1',
    'read-atomic',
    'causality-violation',
  ],
  ['a fractured read', 'wx1 wy1 \n ry_ rx1', 'read-committed', 'fractured-read'],
  [
    'a session that reads an older value than it wrote',
    'wx1 | rx_',
    'read-committed',
    'process 0 did T2 before T1',
  ],
  [
    'a non-repeatable read',
    'wx1 | wx2 \n - | rx1 rx2',
    'read-committed',
    'although it had read it as 1',
  ],
  ['a non-monotonic read', 'wx1 wy1 \n rx1 ry_', null, 'non-monotonic-read'],
  ['a dirty read', 'wx1 ~ \n rx1', null, 'had failed'],
  ['an intermediate read', 'wx1 wx2 \n rx1', null, 'and then replaced'],
  ['a garbage read', 'rx7', null, 'which was never written'],
  ['an own write that is not seen', 'wx1 rx_', null, 'although it had itself written 1'],
  ['an own write that is seen too early', 'rx1 wx1', null, 'before it wrote that itself'],
  ['circular information flow', 'wx1 ry1 \n wy1 rx1', null, 'G1c: T1 wrote'],
])('finds the strongest level of %s', (_name, text, strongest, words) => {
  const verdict = checkHistory(text);
  expect(verdict.details?.strongest).toBe(strongest);
  const [cycle] = (verdict.details?.cycles ?? []) as { anomaly: string; summary: string }[];
  const reasons = cycle === undefined ? '' : `${cycle.anomaly}: ${cycle.summary}`;
  expect(`${verdict.summary}\n${reasons}`).toContain(words ?? 'causal holds');
  expect(verdict.summary.split(' ').length, verdict.summary).toBeLessThanOrEqual(30);
  for (const level of weakLevels) {
    const holds =
      strongest !== null && weakLevels.indexOf(level) <= weakLevels.indexOf(strongest as WeakLevel);
    expect(checkHistory(text, level).valid).toBe(holds ? 'valid' : 'invalid');
  }
});

it('ignores real time', () => {
  expect(checkHistory('wx1 \n - | rx_').valid).toBe('valid');
});

it('shows the cycle with its reasons', () => {
  const { details } = checkHistory('wx1 \n rx1 wy1 \n ry1 rx_');
  expect(details?.cycles).toMatchObject([
    {
      anomaly: 'causality-violation',
      transactions: [
        { name: 'T1', process: 2, label: 'read y 1, read x null' },
        { name: 'T2', process: 0, label: 'write x 1' },
        { name: 'T3', process: 1, label: 'read x 1, write y 1' },
      ],
      dependencies: [
        { kind: 'rw', why: 'T1 read x as null, before T2 wrote 1' },
        { kind: 'wr', why: 'T2 wrote 1 to x, and T3 read it' },
        { kind: 'wr', why: 'T3 wrote 1 to y, and T1 read it' },
      ],
    },
  ]);
});

it.each([
  [
    'a value that was written twice',
    'wx1 \n wx1',
    'expected each value to be written once to a key, got 1 written twice',
  ],
  [
    'the initial value written',
    'wx1 | rx1 \n wx_',
    'got null, which is the initial value, written',
  ],
  ['lists', 'ax1', 'expected transactions of ["r", key, value] and ["w", key, value]'],
  ['writes alone', 'wx1', 'no transaction with a read'],
])('is unknown for %s, with the reason', (_name, text, words) => {
  const verdict = checkHistory(text);
  expect(verdict.valid).toBe('unknown');
  expect(verdict.summary).toContain(words);
});

it('assigns a repeated value to the second write if the first one failed', () => {
  expect(checkHistory('wx1 ~ \n wx1 \n rx1').valid).toBe('valid');
});

it('accepts another initial value', () => {
  const events = brief('0 invoke txn [["r","x",null]] \n 0 ok txn [["r","x",0]]');
  expect((isolation().check(historyOf(events)) as Verdict).valid).toBe('invalid');
  expect((isolation({ init: 0 }).check(historyOf(events)) as Verdict).valid).toBe('valid');
});

it('lists the known levels when asked for an unknown one', () => {
  expect(() => isolation({ consistency: 'none' })).toThrow('got "none"');
});
