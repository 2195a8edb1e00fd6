import { expect, it } from 'vitest';
import { rngOf } from '../../core/math/rng.ts';
import type { Plan } from '../../core/run/run.ts';
import { calmPlan } from '../testing/finished-run.ts';
import { type NecessityOptions, measureNecessity } from './necessity.ts';

const kill = { kind: 'kill', variant: 'one', atMs: 0, durationMs: 1, draw: 0 };
const plan = { ...calmPlan, faults: [kill] };

function measure(
  run: (plan: Plan) => object | 'passed' | 'inconclusive',
  options: Partial<NecessityOptions> = {},
) {
  const limits = { minReplays: 4, maxReplays: 10, isSpent: () => false, ...options };
  return measureNecessity(plan, (each) => Promise.resolve(run(each)), limits);
}

const failsWithFault = (each: Plan) => (each.faults.length > 0 ? each : 'passed');

it('a fault is necessary if the failure always recurs with it, and never without it', async () => {
  expect(await measure(failsWithFault)).toEqual({
    recurrence: { failures: 10, times: 10 },
    areFaultsNecessary: true,
    passesWithoutFault: 4,
  });
});

it('a fault is not called necessary after inconclusive runs, a counterexample or too few runs', async () => {
  let runs = 0;
  const results = [
    await measure((each) => (each.faults.length > 0 ? each : 'inconclusive')),
    await measure(failsWithFault, { isRefuted: true }),
    await measure(failsWithFault, { isSpent: () => ++runs > 7 }),
  ];
  expect(results.map(({ areFaultsNecessary }) => areFaultsNecessary)).toEqual([
    false,
    false,
    false,
  ]);
});

it.each([0.1, 0.3, 0.5, 0.7])(
  'an irrelevant fault is called necessary in under 2 of 100 trials, at a failure rate of %f',
  async (rate) => {
    const rng = rngOf(1, String(rate));
    let wrong = 0;
    for (let trial = 0; trial < 2000; trial++) {
      const result = await measure((each) => (rng.float() < rate ? each : 'passed'));
      if (result.areFaultsNecessary) wrong++;
    }
    expect(wrong).toBeLessThan(40);
  },
);
