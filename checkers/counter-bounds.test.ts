import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { OpEvent } from '../core/history/event.ts';
import { historyOf, operationsOf } from '../core/history/history.ts';
import type { Verdict } from '../core/verdict/verdict.ts';
import { counterBounds } from './counter-bounds.ts';
import { isLinearizable } from './testing/brute-force.ts';
import { createBundledModel } from './models/index.ts';
import { anyHistory } from './testing/any-history.ts';
import { brief, markFinalReads } from './testing/brief.ts';

const verdictOn = (events: readonly OpEvent[], init = 0) =>
  counterBounds({ init }).check(historyOf(events)) as Verdict;
const check = (text: string, init = 0) => verdictOn(brief(text), init);

const reading = (value: number) => `
  0 invoke add 4
  0 ok add 4
  1 invoke add 2
  1 info add 2
  2 invoke add -1
  0 invoke read
  2 ok add -1
  0 ok read ${value}
`;

it.each([
  [2, 'invalid'],
  [3, 'valid'],
  [6, 'valid'],
  [7, 'invalid'],
])('a read of %i is %s if 3 to 6 is possible', (value, expected) => {
  expect(check(reading(value)).valid).toBe(expected);
});

it('names the read whose sum is impossible', () => {
  expect(check(reading(9)).summary).toBe(
    'process 0 read 9 at event 7, but only 3 to 6 was possible (impossible sum: 1)',
  );
});

it('adds to the initial value, and leaves out adds that failed', () => {
  const failed = '0 invoke add 5\n0 fail add 5\n0 invoke read\n0 ok read 15';
  expect(check(failed, 10).valid).toBe('invalid');
  expect(check(failed, 15).valid).toBe('valid');
});

it.each(['', '0 invoke add 1\n0 ok add 1', '0 invoke add 0.5', '0 invoke reset\n0 ok reset'])(
  'is unknown for %j',
  (text) => expect(check(text).valid).toBe('unknown'),
);

const exchange = fc
  .record({ read: fc.boolean(), amount: fc.integer({ min: -2, max: 3 }), sum: fc.nat(5) })
  .map(({ read, amount, sum }) =>
    read ? { op: 'read', value: null, answer: sum } : { op: 'add', value: amount, answer: amount },
  );

it('agrees with trying every subset of the adds that may have happened', async () => {
  await fc.assert(
    fc.property(anyHistory(exchange, 16), (events) => {
      const operations = operationsOf(historyOf(events));
      const adds = operations.filter(
        ({ invoke, complete }) => invoke.op === 'add' && complete?.phase !== 'fail',
      );
      const reads = operations.filter(
        ({ invoke, complete }) => invoke.op === 'read' && complete?.phase === 'ok',
      );
      const wrong = reads.filter(({ invoke, complete }) => {
        let sums = [0];
        for (const add of adds) {
          if (add.invoke.index > complete!.index) continue;
          const must = add.complete?.phase === 'ok' && add.complete.index < invoke.index;
          const amount = add.invoke.value as number;
          sums = sums.flatMap((sum) => (must ? [sum + amount] : [sum, sum + amount]));
        }
        const value = complete!.value as number;
        return value < Math.min(...sums) || value > Math.max(...sums);
      });
      const expected = wrong.length > 0 ? 'invalid' : reads.length > 0 ? 'valid' : 'unknown';
      const verdict = verdictOn(events);
      expect(verdict.valid).toBe(expected);
      expect(verdict.details?.outside ?? { count: 0 }).toMatchObject({ count: wrong.length });
    }),
    { numRuns: 1000 },
  );
});

it('accepts every linearizable history', async () => {
  const model = createBundledModel('counter');
  let violations = 0;
  await fc.assert(
    fc.property(anyHistory(exchange, 14), (events) => {
      if (verdictOn(events).valid !== 'invalid') return;
      violations++;
      expect(isLinearizable(historyOf(events), model)).toBe(false);
    }),
    { numRuns: 500 },
  );
  expect(violations).toBeGreaterThan(10);
});

const lagging = brief(`
  0 invoke add 6
  0 ok add 6
  1 invoke read
  1 ok read 0
  1 invoke read
  1 ok read 6
`);

it('only the final reads count if the history marks them', () => {
  expect(verdictOn(lagging).valid).toBe('invalid');
  expect(verdictOn(markFinalReads(lagging, 4))).toMatchObject({
    valid: 'valid',
    details: { reads: 1 },
  });
  expect(verdictOn(markFinalReads(lagging, 2)).summary).toContain('read 0 in its final read');
});

it('staleReads overrides the marks', () => {
  const strict = counterBounds({ staleReads: 'forbid' });
  expect(strict.check(historyOf(markFinalReads(lagging, 4)))).toMatchObject({ valid: 'invalid' });
  const lenient = counterBounds({ staleReads: 'allow' });
  expect(lenient.check(historyOf(lagging))).toMatchObject({ valid: 'valid' });
  expect(lenient.check(historyOf(lagging.slice(0, 4)))).toMatchObject({ valid: 'invalid' });
});

it('a history whose final reads all failed is unknown', () => {
  const events = brief(
    '0 invoke add 2\n0 ok add 2\n0 invoke read\n0 ok read 2\n0 invoke read\n0 fail read',
  );
  expect(verdictOn(markFinalReads(events, 4))).toMatchObject({
    valid: 'unknown',
    summary: 'no final read succeeded',
  });
});

it('a final read must be the sum of some subset of the indeterminate adds', async () => {
  const amounts = fc.array(fc.integer({ min: -9, max: 9 }), { maxLength: 5 });
  await fc.assert(
    fc.property(amounts, fc.integer({ min: -12, max: 12 }), (crashed, value) => {
      const adds = crashed.map(
        (amount, at) => `${at + 1} invoke add ${amount}\n${at + 1} info add\n`,
      );
      const events = brief(`${adds.join('')}0 invoke read\n0 ok read ${value}`);
      const sums = crashed.reduce((all, amount) => all.flatMap((sum) => [sum, sum + amount]), [0]);
      expect(verdictOn(markFinalReads(events, 0)).valid).toBe(
        sums.includes(value) ? 'valid' : 'invalid',
      );
    }),
    { numRuns: 500 },
  );
});
