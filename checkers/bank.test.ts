import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { historyOf, operationsOf } from '../core/history/history.ts';
import type { Verdict } from '../core/verdict/verdict.ts';
import { type BankOptions, bank } from './bank.ts';
import { anyHistory } from './testing/any-history.ts';
import { brief } from './testing/brief.ts';
import { hasCorpus, readCorpusHistory } from './testing/corpus.ts';

const check = (text: string, options: BankOptions = {}) =>
  bank(options).check(historyOf(brief(text))) as Verdict;

const conserved = `
  0 invoke read
  1 invoke transfer {"from":"a","to":"b","amount":3}
  0 ok read {"a":10,"b":0}
  1 info transfer {"from":"a","to":"b","amount":3}
  0 invoke read
  0 ok read {"a":7,"b":3}
`;

it('accepts an indeterminate transfer, whether it happened or not', () => {
  expect(check(conserved)).toMatchObject({ valid: 'valid', details: { reads: 2 } });
});

it('without a configured total, blames the read that differs from the majority', () => {
  const reads = ['[4,4]', '[2,1]', '[5,3]'].map(
    (balances) => `0 invoke read\n0 ok read ${balances}`,
  );
  expect(check(reads.join('\n')).summary).toContain(
    'total of 3 at event 3, but 2 of 3 reads saw 8',
  );
});

const readAll = (...results: readonly string[]): string =>
  results.map((balances) => `0 invoke read\n0 ok read ${balances}`).join('\n');

it('blames the change of the total if the first reads are the minority', () => {
  expect(check(readAll('[6,3]', '[4,4]', '[5,3]')).summary).toContain(
    'the total changed from 9 at event 1 to 8 at event 3',
  );
});

it('expects the accounts of the first read, unless they may change', () => {
  const text = readAll('{"a":6,"b":3}', '{"a":6,"c":3}');
  expect(check(text)).toMatchObject({ valid: 'invalid', details: { worstKind: 'wrongAccounts' } });
  expect(check(text, { accounts: ['any'] }).valid).toBe('valid');
});

it('detects reads with a wrong total, and names the first one', () => {
  const verdict = check(`
    0 invoke read
    0 ok read [10,0]
    1 invoke read
    1 ok read [10,1]
    1 invoke read
    1 ok read [10,3]
  `);
  expect(verdict.valid).toBe('invalid');
  expect(verdict.summary).toBe(
    'process 1 read a total of 11 at event 3, but 1 of 3 reads saw 10; --total sets the true total (wrong total: 2)',
  );
});

it('compares every read with a given total', () => {
  expect(check(conserved, { total: 10 }).valid).toBe('valid');
  expect(check(conserved, { total: 11 }).details?.wrongTotal).toMatchObject({ count: 2 });
});

const overdrawn =
  '0 invoke read\n0 ok read {"a":11,"b":-1}\n0 invoke read\n0 ok read {"a":10,"b":0}';

it('detects a negative balance unless negative balances are allowed', () => {
  const verdict = check(overdrawn);
  expect(verdict.summary).toContain('a balance of -1 in account b at event 1');
  expect(verdict.valid).toBe('invalid');
  expect(check(overdrawn, { negativeBalances: 'allow' }).valid).toBe('valid');
});

it('detects reads with missing or unexpected accounts', () => {
  const verdict = check(conserved, { accounts: ['a', 'b', 'c'] });
  expect(verdict.valid).toBe('invalid');
  expect(verdict.summary).toBe(
    'process 0 read balances at event 2 without the accounts c (wrong accounts: 2)',
  );
  expect(check(conserved, { accounts: ['a'] }).summary).toContain('with the unexpected accounts b');
  expect(check(conserved, { accounts: ['b', 'a'] }).valid).toBe('valid');
});

it.each([
  ['', 'no read returned balances'],
  ['0 invoke read\n0 ok read [1,2]', 'only one read'],
  ['0 invoke read\n0 ok read [1,null]', 'safe integers, got [1,null] at event 1'],
  ['0 invoke deposit 3\n0 ok deposit 3', 'got deposit'],
])('is unknown for %j', (text, reason) => {
  expect(check(text)).toMatchObject({ valid: 'unknown' });
  expect(check(text).summary).toContain(reason);
});

it('agrees with comparing every pair of reads', async () => {
  const accounts = fc.constantFrom([5, 5], [4, 6], [10, 0], [6, 5], [11, -1], [12, -2]);
  const exchange = fc.record({
    op: fc.constantFrom('read', 'transfer'),
    key: fc.constantFrom('a', 'b'),
    value: fc.constant(null),
    answer: accounts,
  });
  await fc.assert(
    fc.property(anyHistory(exchange), fc.boolean(), (events, allow) => {
      const reads = operationsOf(historyOf(events)).filter(
        ({ complete }) => complete?.phase === 'ok' && complete.op === 'read',
      );
      const seen = reads.map(({ complete }) => ({
        key: complete!.key,
        balances: complete!.value as number[],
      }));
      const sum = (balances: number[]) => balances.reduce((one, other) => one + other, 0);
      const differ = seen.some((one) =>
        seen.some((other) => one.key === other.key && sum(one.balances) !== sum(other.balances)),
      );
      const below = !allow && seen.some(({ balances }) => balances.some((each) => each < 0));
      const lonely = ['a', 'b'].some((key) => seen.filter((one) => one.key === key).length === 1);
      const checker = bank({ negativeBalances: allow ? 'allow' : 'forbid' });
      const verdict = checker.check(historyOf(events)) as Verdict;
      const unsure = seen.length === 0 || lonely;
      expect(verdict.valid).toBe(differ || below ? 'invalid' : unsure ? 'unknown' : 'valid');
    }),
    { numRuns: 1000 },
  );
});

describe.skipIf(!hasCorpus)('published runs (skipped without the corpus)', () => {
  it.each([
    ['bank.edn', 'jepsen-edn', 'valid'],
    ['bank-negative-balances.json', 'jepsen-json', 'invalid'],
  ] as const)('%s in %s is %s', (file, format, expected) => {
    const history = readCorpusHistory({ file: `elle-cli/${file}`, format });
    expect(bank({ total: 100 }).check(history)).toMatchObject({ valid: expected });
  });
});

it('rejects a read of no accounts only if it began after another read had returned some', () => {
  const read = '0 invoke read \n 0 ok read {"a":4,"b":6}';
  expect(check(`${read} \n 1 invoke read \n ${read} \n 1 ok read {}`).valid).toBe('invalid');
  expect(check(`1 invoke read \n ${read} \n ${read} \n 1 ok read {}`).valid).toBe('unknown');
});
