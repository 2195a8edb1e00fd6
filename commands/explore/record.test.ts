import { expect, it } from 'vitest';
import type { ScenarioResult } from '../../core/run/exploration.ts';
import { applyRecord, recordNamedFaults } from './record.ts';

const createScenario = (pin: string, result = 'passed', valid = 'valid') =>
  ({ valid, reason: 'its own', cases: [{ pin, result }] }) as unknown as ScenarioResult;
const reset = createScenario('[pay] reset after web>db COMMIT');
const close = 'close before web>db COMMIT';

it.each([
  ['default', [reset], 'valid'],
  ['reset,fin', [reset, createScenario(close)], 'valid'],
  ['reset,fin', [reset], 'unknown'],
  ['reset,fin', [reset, createScenario(close, 'not-reached')], 'unknown'],
  ['reset,fin', [createScenario('reset after web>db COMMIT', 'failed', 'invalid')], 'invalid'],
])('an exploration owes the faults that are named: %s (%#)', (named, results, valid) => {
  const [first] = applyRecord(results, recordNamedFaults(named.split(','), results));
  expect(first?.valid).toBe(valid);
  expect(first?.reason).toMatch(valid === 'unknown' ? /^not tried: close \(/ : /^its own$/);
});
