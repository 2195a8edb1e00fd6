import { expect, it } from 'vitest';
import { isThorough } from '../../../core/testing/tries.ts';
import { falseAlarmRate } from './stages.ts';
import { measureOverallRates, overallScenarios } from './testing/overall-scenarios.ts';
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

it.each(overallScenarios)('the intervals over all cells meet their targets: $name', (scenario) => {
  const { errorRate, power } = measureOverallRates(scenario, trials);
  expect(errorRate).toBeLessThanOrEqual(falseAlarmRate + allowance);
  if (scenario.minPower !== undefined) expect(power).toBeGreaterThanOrEqual(scenario.minPower);
});
