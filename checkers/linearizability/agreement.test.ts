import { describe, expect, it } from 'vitest';
import { tries } from '../../core/testing/tries.ts';
import { models } from '../models/index.ts';
import { compareSeed, describeDisagreement } from '../testing/agreement.ts';

/** `npm run nightly` tries many more. */
const historiesOfEach = tries(5000);

/** Models with a monitor that decides some of their histories. */
const monitored = new Set([
  'register',
  'cas-register',
  'fifo-queue',
  'stack',
  'priority-queue',
  'set',
  'counter',
  'mutex',
]);

describe.each(Object.keys(models))('%s', (name) => {
  it('agrees with exhaustive search on random histories, valid and mutated', () => {
    let valid = 0;
    let byMonitor = 0;
    for (let seed = 0; seed < historiesOfEach; seed++) {
      const comparison = compareSeed(name, seed);
      if (comparison.wrong.length > 0) expect.fail(describeDisagreement(comparison));
      if (comparison.linearizable) valid++;
      if (comparison.monitored) byMonitor++;
    }
    // The test proves little if nearly all histories are valid, or nearly all invalid.
    expect(valid).toBeGreaterThan(historiesOfEach * 0.2);
    expect(valid).toBeLessThan(historiesOfEach * 0.9);
    if (monitored.has(name)) expect(byMonitor).toBeGreaterThan(historiesOfEach / 10);
  });
});
