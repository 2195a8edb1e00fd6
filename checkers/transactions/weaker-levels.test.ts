import { describe, expect, it } from 'vitest';
import { type History, historyOf } from '../../core/history/history.ts';
import { tries } from '../../core/testing/tries.ts';
import type { Verdict } from '../../core/verdict/verdict.ts';
import { levels } from './levels.ts';
import { listAppend } from './list-append.ts';
import { rwRegister } from './rw-register.ts';
import { briefTransactions } from './testing/brief-transactions.ts';
import { randomTransactions, stores } from './testing/random-transactions.ts';

const listHolding = ({ details }: Verdict): readonly string[] =>
  (details?.levels as { readonly hold: readonly string[] }).hold;

it('write skew leaves snapshot isolation in place', () => {
  const verdict = rwRegister().check(briefTransactions('rx_ ry_ wx1 \n rx_ ry_ wy1')) as Verdict;
  expect(verdict.summary).toMatch(/; strong-snapshot-isolation and weaker levels hold$/);
  expect(listHolding(verdict)).toContain('read-committed');
  expect(listHolding(verdict)).not.toContain('serializable');
});

it('a read of a value that was never written leaves no level', () => {
  const verdict = listAppend().check(briefTransactions('rx[4]')) as Verdict;
  expect(verdict.summary).toMatch(/; no weaker level was shown to hold$/);
  expect(listHolding(verdict)).toEqual([]);
});

describe.each([
  ['rw-register', rwRegister, 'w'],
  ['list-append', listAppend, 'append'],
] as const)('%s', (_name, createChecker, writes) => {
  const check = (history: History, consistency: string): Verdict =>
    createChecker({ consistency }).check(history) as Verdict;

  it('lists exactly the levels at which the same history is valid', () => {
    const shape = { transactions: 6, clients: 3, keys: 2, steps: 3, crashes: 0.1, failures: 0.1 };
    let invalid = 0;
    for (let seed = 0; seed < tries(1000); seed++) {
      const store = stores[seed % stores.length] ?? 'serial';
      const history = historyOf(
        randomTransactions({ ...shape, seed, store, mutations: seed % 2, writes }),
      );
      const verdict = check(history, 'strict-serializable');
      if (verdict.valid !== 'invalid') continue;
      invalid++;
      const valid = levels.filter((level) => check(history, level).valid === 'valid');
      expect(listHolding(verdict), `seed ${seed}`).toEqual(valid);
    }
    expect(invalid).toBeGreaterThan(20);
  });
});
