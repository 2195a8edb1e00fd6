import { expect, it } from 'vitest';
import { type Digest, createHarnessErrorDigest, createSuspicionDigest } from './digest.ts';
import { RepeatedReasons } from './repeated-reasons.ts';

const error = createHarnessErrorDigest(new Error('no unused keys'));
const otherError = createHarnessErrorDigest(new Error('out of memory'));
const weak = createSuspicionDigest('no fault had an effect');
const passed: Digest = { ...weak, outcome: 'valid' };

/** Lets the combinations take turns, each with its cycle of results. Returns after how many runs the campaign ends. */
function countRuns(cycles: readonly (readonly Digest[])[], groups: readonly number[]): number {
  const reasons = new RepeatedReasons(new Map(groups.entries()));
  let runs = 0;
  for (let seed = 0; seed < 50; seed++) {
    for (const [combination, cycle] of cycles.entries()) {
      const line = { ...cycle[seed % cycle.length]!, combination, seed, wallMs: 0 };
      runs++;
      if (reasons.add(line, line.outcome === 'unknown') !== undefined) return runs;
    }
  }
  return runs;
}

it.each([
  ['ends after five equal errors', [[error]], [0], 5],
  ['ends later if its runs only prove too little', [[weak]], [0], 20],
  ['goes on if the errors differ', [[error, otherError]], [0], 50],
  ['goes on if some runs pass', [[error, error, error, error, passed]], [0], 50],
  ['goes on while one combination works', [[error], [passed]], [0, 1], 100],
  ['ends when each combination has its own error', [[error], [otherError]], [0, 1], 10],
  ['counts workloads that share their seeds together', [[error], [error]], [0, 0], 5],
])('a campaign %s', (_, cycles, groups, runs) => {
  expect(countRuns(cycles, groups)).toBe(runs);
});
