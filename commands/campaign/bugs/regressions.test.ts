import { expect, it } from 'vitest';
import { divideBudget } from './regressions.ts';

const common = { rate: { failures: 10, times: 12 }, needed: 10 };
const rare = { rate: { failures: 7, times: 100 }, needed: 91 };

it.for([
  ['each test gets a run, even without a budget', 0, [1, 1]],
  ['the likeliest plan gets the first further run', 3, [2, 1]],
  ['the rest goes to the plan that may still miss its bug', 15, [3, 12]],
  ['no test gets more than confirms its fix', 5000, [10, 91]],
] as const)('%s', ([, budget, shares]) => {
  expect(divideBudget([common, rare], budget)).toEqual(shares);
});
