import { expect, it } from 'vitest';
import { rngOf } from '../../core/math/rng.ts';
import type { Plan } from '../../core/run/run.ts';
import { createBudget } from '../../plan/options/budget.ts';
import { type Candidate, chooseRate, findPlan } from './find-plan.ts';

/** Each candidate fails with the probability in its flag `rate`. */
async function search(rates: readonly number[], budgetText: string, stream = 0) {
  const candidates = rates.map((rate) => ({
    workload: 'rw',
    flags: { rate: String(rate) },
    planFor: (seed: number) => ({ seed, rate }) as Plan,
  })) as unknown as [Candidate];
  const budget = createBudget(budgetText);
  const measured = await findPlan(candidates, {
    budget,
    savedSeed: 7,
    enoughFailures: 10,
    showsBug: ({ seed, rate }) => Promise.resolve(rngOf(seed, `${stream} ${rate}`).float() < rate),
  });
  return { ...measured, runs: budget.runs() };
}

it('a plan that always fails wins at once, and is measured on new seeds', async () => {
  expect(await search([0, 1, 0.5], '300')).toMatchObject({
    flags: { rate: '1' },
    failures: 10,
    times: 10,
    runs: 1 + 4 + 10,
  });
});

it('a bug that never recurs spends the budget, and no more', async () => {
  expect(await search([0, 0], '40')).toMatchObject({ failures: 0, times: 20, runs: 40 });
});

it('a plan that was not measured keeps a seed with which it has failed', async () => {
  expect(await search([0, 0], '40')).toMatchObject({ failures: 0, seed: 7 });
  expect(await search([1, 0], '1')).toMatchObject({ flags: { rate: '1' }, times: 0, seed: 1e9 });
});

it('winning does not inflate the measured rate', async () => {
  const rates = [0.1, 0.1001, 0.1002, 0.1003];
  const all = await Promise.all(Array.from({ length: 200 }, (_, at) => search(rates, '80', at)));
  const sum = (field: 'failures' | 'times') => all.reduce((total, each) => total + each[field], 0);
  expect(sum('failures') / sum('times')).toBeCloseTo(0.1, 1.7);
});

it('a small budget leaves runs for the measurement, however often the first candidate fails', async () => {
  expect(await search([1, 1], '4')).toMatchObject({ failures: 2, times: 2, runs: 4 });
});

it('the runs that missed a bug lower the rate of its campaign', () => {
  const plan = { workload: 'rw', flags: {} };
  const ofCampaign = { ...plan, failures: 3, times: 40, isSelected: true } as const;
  expect(chooseRate({ ...plan, failures: 0, times: 200 }, ofCampaign)).toMatchObject({
    failures: 3,
    times: 240,
  });
});
