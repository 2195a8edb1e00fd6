import { describe, expect, it } from 'vitest';
import { historyOf } from '../../core/history/history.ts';
import type { Verdict } from '../../core/verdict/verdict.ts';
import { brief } from '../testing/brief.ts';
import { assumptions, rwRegister } from './rw-register.ts';
import { briefTransactions } from './testing/brief-transactions.ts';
import { randomTransactions } from './testing/random-transactions.ts';

const checkHistory = (text: string, consistency = 'strict-serializable', assume: string[] = []) =>
  rwRegister({ consistency, assume }).check(briefTransactions(text)) as Verdict;

it.each([
  ['saw the second write only later', 'wx1 wy1 \n ry_ rx1', 'valid'],
  ['missed the second write later', 'wx1 wy1 \n rx1 ry_', 'invalid'],
  ['saw both writes', 'wx1 wy1 \n rx1 ry1', 'valid'],
] as const)('checks monotonic atomic view for a reader that %s', (_, text, expected) => {
  expect(checkHistory(text, 'monotonic-atomic-view').valid).toBe(expected);
  expect(checkHistory(text, 'read-committed').valid).toBe('valid');
});

/** The weakest level that an anomaly forbids, and the next weaker one, which it allows. */
it.each<readonly [string, string, string, string, string | null]>([
  ['a garbage read', 'rx7', 'garbage-read', 'read-uncommitted', null],
  ['a dirty read', 'wx1 ~ \n rx1', 'G1a', 'read-committed', 'read-uncommitted'],
  ['an intermediate read', 'wx1 wx2 \n rx1', 'G1b', 'read-committed', 'read-uncommitted'],
  ['circular information flow', 'wx1 ry1 \n wy1 rx1', 'G1c', 'read-committed', 'read-uncommitted'],
  ['an own write that is not seen', 'wx1 rx_', 'internal', 'read-atomic', 'read-committed'],
  [
    'an own write that is seen too early',
    'rx1 wx1',
    'future-read',
    'read-committed',
    'read-uncommitted',
  ],
  [
    'two reads that differ',
    'wx1 | wx2 \n - | rx1 rx2',
    'internal',
    'read-atomic',
    'read-committed',
  ],
  [
    'a lost update',
    'wx0 \n - | rx0 wx1 \n - | rx0 wx2',
    'lost-update',
    'snapshot-isolation',
    'causal',
  ],
  [
    'a lost update of the initial value',
    'rx_ wx1 \n rx_ wx2',
    'lost-update',
    'snapshot-isolation',
    'causal',
  ],
  ['a fractured read', 'wx1 wy1 \n ry_ rx1', 'G-single', 'snapshot-isolation', 'read-committed'],
  [
    'a long fork',
    'wx1 \n wy1 \n rx1 ry_ \n rx_ ry1',
    'G-nonadjacent',
    'snapshot-isolation',
    'causal',
  ],
  [
    'write skew',
    'rx_ ry_ wx1 \n rx_ ry_ wy1',
    'G2-item',
    'serializable',
    'strong-snapshot-isolation',
  ],
  [
    'a session that reads an older value than it wrote',
    'wx1 | rx_',
    'G-single-process',
    'strong-session-serializable',
    'serializable',
  ],
  [
    'a stale read',
    'wx1 \n - | rx_',
    'G-single-realtime',
    'strict-serializable',
    'strong-session-serializable',
  ],
  [
    'a stale read between writes',
    'wx1 \n - | wx2 \n - | - | rx1',
    'G-single-realtime',
    'strict-serializable',
    'serializable',
  ],
])('detects %s', (_name, ...rest) => {
  const [text, anomaly, forbidden, allowed] = rest;
  const verdict = checkHistory(text, forbidden);
  expect(verdict.valid).toBe('invalid');
  expect(verdict.details?.anomalies).toHaveProperty(anomaly);
  expect(checkHistory(text).valid).toBe('invalid');
  if (allowed !== null) expect(checkHistory(text, allowed).valid).toBe('valid');
});

it.each([
  ['transactions one after another', 'wx1 | rx1 wx2 \n - | - | rx2'],
  ['an indeterminate write that was seen', 'wx1 ! \n - | rx_ \n - | - | rx1'],
  ['an indeterminate write that was never seen', 'wx1 ! \n - | rx_'],
  ['a failed write', 'wx1 ~ | rx_'],
])('proves strict serializability by an order: %s', (_name, text) => {
  const verdict = checkHistory(text);
  expect(verdict.valid).toBe('valid');
  expect(verdict.summary).toContain('one order of all transactions explains every read');
  expect(verdict.details?.proof).toMatchObject({ kind: 'proven', level: 'strict-serializable' });
});

describe('histories for which Elle only looks for cycles', () => {
  it('have a garbage read if a value was never written and is not the initial one', () => {
    const unwritten = 'wx2 | rx3 | rx2';
    expect(checkHistory(unwritten).summary).toContain('garbage-read');
    const checkFrom3 = (consistency: string) =>
      rwRegister({ consistency, init: 3 }).check(briefTransactions(unwritten)) as Verdict;
    expect(checkFrom3('serializable').valid).toBe('valid');
    expect(checkFrom3('strong-session-serializable').valid).toBe('invalid');
  });

  it('have a stale read if a value had been replaced before', () => {
    const both = 'rx_ | - | wx100 | - | rx100 | - \n - | rx_ | - | wx200 | - | rx200';
    expect(checkHistory(both).summary).toContain('G-single-realtime');
    expect(checkHistory(both, 'strong-session-serializable').valid).toBe('valid');
    const crossed = 'rx_ | - | wx100 | - | rx200 | - \n - | rx_ | - | wx200 | - | rx100';
    expect(checkHistory(crossed, 'strong-session-serializable').valid).toBe('invalid');
    expect(checkHistory(crossed, 'serializable').valid).toBe('valid');
  });
});

it('detects a violation by exhaustive search if no cycle shows it', () => {
  // No read tells whether 1 or 2 was written to x first, but both orders have a cycle.
  const verdict = checkHistory('wx1 \n ry_ wx2 \n ry3 rx2 \n rx1 wy3', 'serializable');
  expect(verdict.valid).toBe('invalid');
  expect(verdict.summary).toContain('no order of the transactions explains their reads');
  expect(verdict.details?.proof).toMatchObject({ kind: 'refuted' });
});

it('names both transactions, and the reason for every step', () => {
  const { summary, details } = checkHistory('wx1 \n - | wx2 \n - | - | rx1');
  expect(summary).toContain('G-single-realtime: a cycle');
  expect(JSON.stringify(details?.cycles)).toContain(
    'T1 read x as 1, before T2 wrote 2, because the transaction of process 1',
  );
  expect(details?.cycles).toMatchObject([
    { anomaly: 'G-single-realtime', dependencies: [{ kind: 'rw' }, { kind: 'realtime' }] },
  ]);
});

it('uses the given assumptions about keys', () => {
  const text = 'wx1 | wx2 \n - | - | rx2 | rx1';
  expect(checkHistory(text, 'serializable').valid).toBe('valid');
  for (const assume of ['linearizable-keys', 'sequential-keys']) {
    expect(checkHistory(text, 'serializable', [assume]).valid).toBe('invalid');
  }
  expect(checkHistory(text, 'serializable', ['wfr-keys']).valid).toBe('valid');
  expect(() => rwRegister({ assume: ['luck'] })).toThrow(
    `one of ${Object.keys(assumptions).join(', ')}`,
  );
});

it.each([
  ['a value written twice', 'wx1 \n wx1', 'got 1 written twice to x'],
  ['lists', 'ax1', 'expected transactions of ["r", key, value]'],
  ['only writes', 'wx1', 'no transaction with a read'],
])('is unknown for %s', (_name, text, words) => {
  expect(checkHistory(text)).toMatchObject({
    valid: 'unknown',
    summary: expect.stringContaining(words) as string,
  });
});

it('is unknown, never wrong, when its steps run out', () => {
  let unknown = 0;
  for (let seed = 0; seed < 200; seed++) {
    const shape = {
      seed,
      transactions: 12,
      clients: 4,
      keys: 3,
      steps: 4,
      crashes: 0,
      failures: 0,
    };
    const history = historyOf(
      randomTransactions({ ...shape, store: 'serial', mutations: 0, writes: 'w' }),
    );
    const verdict = rwRegister().check(history, { maxSteps: 20 }) as Verdict;
    if (verdict.valid === 'unknown') unknown++;
    expect(verdict.valid).not.toBe('invalid');
  }
  expect(unknown).toBeGreaterThan(50);
});

it('accepts another initial value', () => {
  const history = historyOf(brief('0 invoke txn [["r","x",null]] \n 0 ok txn [["r","x",0]]'));
  expect((rwRegister().check(history) as Verdict).valid).toBe('invalid');
  expect((rwRegister({ init: 0 }).check(history) as Verdict).valid).toBe('valid');
});
