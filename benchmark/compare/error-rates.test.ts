import { expect, it } from 'vitest';
import { isThorough } from '../../core/testing/tries.ts';
import { measureDetectionRate, scenarios } from './testing/scenarios.ts';

/** The seeds are fixed. The allowance is about two standard errors of a rate of 5 %. */
const trials = 1000;
const allowance = 0.014;

it
  .runIf(isThorough)
  .each(
    scenarios.flatMap((each) => (each.target === undefined ? [] : { ...each, ...each.target })),
  )('the detection rate meets its target: $name, $rounds rounds', (scenario) => {
  const rate = measureDetectionRate(scenario, trials);
  if ('min' in scenario) expect(rate).toBeGreaterThanOrEqual(scenario.min - allowance);
  else expect(rate).toBeLessThanOrEqual(scenario.max + allowance);
});
