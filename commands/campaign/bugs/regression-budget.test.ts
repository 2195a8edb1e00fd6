import { expect, it } from 'vitest';
import { rngOf } from '../../../core/math/rng.ts';
import { divideBudget, findCostLimit } from './regression-budget.ts';

const common = { rate: { failures: 10, times: 12 }, needed: 10, getCost: () => 1 };
const rare = { rate: { failures: 7, times: 100 }, needed: 91, getCost: () => 1 };

it.for([
  ['each test gets a run, even without a budget', 0, [1, 1]],
  ['the likeliest plan gets the first further run', 3, [2, 1]],
  ['the rest goes to the plan that may still miss its bug', 15, [3, 12]],
  ['no test gets more than confirms its fix', 5000, [10, 91]],
] as const)('%s', ([, budget, shares]) => {
  expect(divideBudget([common, rare], budget)).toEqual(shares);
});

it('a costly plan gets fewer runs', () => {
  expect(divideBudget([common, { ...rare, getCost: () => 5 }], 15)).toEqual([5, 2]);
});

it.for([
  ['nothing is limited if all first runs fit', [1, 10], 15, Infinity],
  ['a costly run gets what the cheap ones leave', [1, 40, 2], 15, 12],
  ['two costly runs share it', [30, 40, 1], 15, 7],
  ['an average run is never too costly', [5, 5, 5], 1, 1],
] as const)('%s', ([, costs, budget, limit]) => {
  expect(findCostLimit(costs, budget)).toBe(limit);
});

it('all runs together stay within the budget, whatever their plans cost', () => {
  const rng = rngOf(1, 'budget');
  for (let round = 0; round < 200; round++) {
    const costs = Array.from({ length: rng.int(1, 6) }, () => 1 + 50 * rng.float() ** 4);
    const budget = costs.length + 40 * rng.float();
    const limit = findCostLimit(costs, budget);
    const fitted = costs.map((cost) => Math.min(cost, limit));
    const claims = fitted.map((cost) => ({ ...rng.pick([common, rare]), getCost: () => cost }));
    const spent = divideBudget(claims, budget).map((runs, at) => runs * fitted[at]!);
    expect(spent.reduce((sum, each) => sum + each)).toBeLessThan(budget + 1e-5);
  }
});
