import { expect, it } from 'vitest';
import type { Plan } from '../../../core/run/run.ts';
import type { AttemptOutcome } from '../../../diagnosis/bugs/attempts.ts';
import { createBudget } from '../../../plan/options/budget.ts';
import { runUntilPassed } from './run-until-passed.ts';

/** Later turns finish first. Returns the result, and the most runs that were in progress at once. */
async function search(workers: number, outcomes: Record<number, AttemptOutcome>, budget = '99') {
  let running = 0;
  let mostRunning = 0;
  const result = await runUntilPassed({
    planTurn: (seed) => ({ seed }) as Plan,
    async attempt({ seed }) {
      mostRunning = Math.max(mostRunning, ++running);
      for (let step = seed; step < 50; step++) await Promise.resolve();
      running--;
      return outcomes[seed] ?? { kind: 'passed' };
    },
    workers,
    needed: 10,
    budget: createBudget(budget),
  });
  expect(running).toBe(0);
  return { result, mostRunning };
}

const inconclusive = { kind: 'inconclusive', reason: 'no fault' } as const;

it.each<[string, Record<number, AttemptOutcome>, string, object]>([
  ['enough passes', { 3: inconclusive }, '99', { passes: 10, runs: 11 }],
  ['its budget', { 3: inconclusive }, '5', { passes: 4, inconclusive: ['no fault'] }],
  [
    'its earliest finding',
    { 4: { kind: 'other-bug' }, 5: { kind: 'recurred' } },
    '99',
    { passes: 3, suspect: { seed: 4 } },
  ],
])('a search ends at %s, with any number of workers', async (_, outcomes, budget, expected) => {
  const alone = await search(1, outcomes, budget);
  const parallel = await search(4, outcomes, budget);
  expect(alone).toMatchObject({ result: expected, mostRunning: 1 });
  expect(parallel.result).toEqual(alone.result);
  expect(parallel.mostRunning).toBeGreaterThanOrEqual(4);
});
