import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { chooseNextRate, findBestRate } from './slo-search.ts';

/** Runs a search against a system that meets the objective up to a given rate. */
function search(limit: number, firstRate: number, maxTries = 40) {
  const tried: number[] = [];
  const outcomes = new Map<number, boolean>();
  const choose = () => chooseNextRate(outcomes, { firstRate, precision: 0.05, maxTries });
  for (let rate = choose(); rate !== null && tried.length < 100; rate = choose()) {
    tried.push(rate);
    outcomes.set(rate, rate <= limit);
  }
  return { best: findBestRate(outcomes), tried };
}

it('finds the highest rate within five percent from any starting rate', async () => {
  await fc.assert(
    fc.property(
      fc.integer({ min: 40, max: 1e6 }),
      fc.integer({ min: 1, max: 1e5 }),
      (limit, first) => {
        const { best, tried } = search(limit, first);
        expect(best).not.toBeNull();
        expect(best).toBeLessThanOrEqual(limit);
        expect(best).toBeGreaterThanOrEqual(limit / 1.05 - 1);
        expect(new Set(tried).size).toBe(tried.length);
      },
    ),
  );
});

it('needs about a dozen rates', () => {
  expect(search(7000, 500).tried.length).toBeLessThanOrEqual(12);
});

it('reports no rate if none meets the objective', () => {
  expect(search(0, 500).best).toBeNull();
});

it('stops after the maximum number of tries and keeps the best rate', () => {
  expect(search(Infinity, 1, 3)).toEqual({ best: 4, tried: [1, 2, 4] });
});

it('never tries a rate that gives too few operations', () => {
  const options = { firstRate: 5, minRate: 70, precision: 0.05, maxTries: 16 };
  const choose = (...missed: number[]) =>
    chooseNextRate(new Map(missed.map((rate) => [rate, false])), options);
  expect([choose(), choose(200), choose(200, 100), choose(200, 100, 70)]).toEqual([
    70,
    100,
    70,
    null,
  ]);
});
