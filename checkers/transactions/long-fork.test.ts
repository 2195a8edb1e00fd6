import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { tries } from '../../core/testing/tries.ts';
import { historyOf } from '../../core/history/history.ts';
import type { Verdict } from '../../core/verdict/verdict.ts';
import { brief } from '../testing/brief.ts';
import { longFork } from './long-fork.ts';
import { rwRegister } from './rw-register.ts';
import { briefTransactions } from './testing/brief-transactions.ts';

const checkHistory = (text: string) => longFork.check(briefTransactions(text)) as Verdict;

it.each([
  [
    'reads that agree',
    'wx1 \n wy1 \n rx1 ry_ \n ry1 rx1',
    'valid',
    'no two of them saw two writes in opposite orders',
  ],
  [
    'a long fork',
    'wx1 \n wy1 \n rx1 ry_ \n rx_ ry1',
    'invalid',
    'process 2 saw the write of "x" but not that of "y"',
  ],
  ['a long fork with the keys in another order', 'rx1 ry_ \n ry1 rx_', 'invalid', 'forks: 1'],
  [
    'a long fork after reads that agree',
    'rx_ ry_ rz_ \n rx1 ry_ rz_ \n rx_ ry1 rz1',
    'invalid',
    'process 2',
  ],
  ['reads of different groups', 'rx1 ry_ \n ry1 rz_', 'valid', '2 groups'],
  ['crashed and failed reads', 'rx1 ry_ \n rx_ ry1 ! \n rx_ ry1 ~', 'valid', '1 reads'],
  [
    'keys written twice',
    'wx1 \n wx2 \n rx1 ry_',
    'unknown',
    'expected each key to be written once, got 1 and 2',
  ],
  ['transactions that read and write', 'wx1 ry_', 'unknown', 'expected reads such as'],
  ['an empty history', '', 'unknown', 'no read of several keys succeeded'],
])('checks %s', (_name, text, valid, words) => {
  const verdict = checkHistory(text);
  expect(verdict.valid).toBe(valid);
  expect(verdict.summary).toContain(words);
});

it('is unknown for other operations', () => {
  const history = historyOf(brief('0 invoke cas [1,2]\n0 ok cas [1,2]'));
  expect(longFork.check(history)).toMatchObject({ valid: 'unknown' });
});

it('agrees with comparing all pairs, and accepts every snapshot isolation history', async () => {
  const value = fc.constantFrom('_', '1');
  const sight = fc.tuple(value, value, value).map(([x, y, z]) => `rx${x} ry${y} rz${z}`);
  let violations = 0;
  await fc.assert(
    fc.property(fc.array(sight, { minLength: 1, maxLength: 5 }), (reads) => {
      const text = ['wx1', 'wy1', 'wz1', ...reads].join('\n');
      const masks = reads.map((read) => read.match(/[_1]/g) ?? []);
      const forked = masks.some((one) =>
        masks.some(
          (other) =>
            one.some((each, at) => each === '1' && other[at] === '_') &&
            one.some((each, at) => each === '_' && other[at] === '1'),
        ),
      );
      expect(checkHistory(text).valid).toBe(forked ? 'invalid' : 'valid');
      if (forked) violations++;
      const level = rwRegister({ consistency: 'snapshot-isolation' });
      expect(level.check(briefTransactions(text))).toMatchObject({
        valid: forked ? 'invalid' : 'valid',
      });
    }),
    { numRuns: tries(1000) },
  );
  expect(violations).toBeGreaterThan(tries(100));
});

/** Published cases, which are not part of this repository. */
