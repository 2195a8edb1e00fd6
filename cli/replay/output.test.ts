import { expect, it } from 'vitest';
import { formatRate } from './output.ts';

it.each([
  [{ times: 4, failures: 4 }, 'failed 4 of 4 times: 100 %, 95 % confidence 51 % to 100 %'],
  [
    { times: 20, failures: 4, inconclusive: 16 },
    'failed 4 of 4 times: 100 %, 95 % confidence 51 % to 100 %; 16 more had no verdict',
  ],
  [
    { times: 5, failures: 0, inconclusive: 2, before: { failures: 3, times: 4 } },
    'failed 3 of 4 times before, and 0 of 3 now; 2 more had no verdict',
  ],
  [
    { times: 3, failures: 2, inconclusive: 1, bug: { failures: 1 } },
    'failed 1 of 2 times: 50 %, 95 % confidence 9 % to 91 %; 1 failed only with other bugs; 1 more had no verdict',
  ],
  [{ times: 3, failures: 0, inconclusive: 3 }, '3 runs had no verdict'],
])('the rate of %j leaves out the runs without a verdict', (counts, line) => {
  expect(formatRate(counts)).toBe(line);
});
