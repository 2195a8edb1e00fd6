import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { rngOf } from '../../core/math/rng.ts';
import {
  computePValue,
  computeRiseProbability,
  countFailuresForRise,
  countPassesNeeded,
  countPassesToConfirm,
  hasRisen,
  isRecurrence,
  removeSelected,
} from './rates.ts';

function choose(all: number, chosen: number): bigint {
  let result = chosen > all || chosen < 0 ? 0n : 1n;
  for (let at = 1; at <= chosen; at++) result = (result * BigInt(all - at + 1)) / BigInt(at);
  return result;
}

const counts = fc
  .tuple(fc.nat(60), fc.nat(60))
  .map(([failures, passes]) => ({ failures, times: failures + passes }));

it('both tests equal the sums of the hypergeometric distribution in exact arithmetic', async () => {
  await fc.assert(
    fc.property(counts, counts, (before, now) => {
      const failures = before.failures + now.failures;
      let ways = 0n;
      for (let count = now.failures; count <= failures; count++)
        ways += choose(now.times, count) * choose(before.times, failures - count);
      const all = Number(choose(before.times + now.times, failures));
      expect(computeRiseProbability(before, now) / (Number(ways) / all)).toBeCloseTo(1, 8);

      const none =
        Number(choose(before.times, before.failures)) /
        Number(choose(before.times + now.times, before.failures));
      expect(computePValue(before, now.times) / none).toBeCloseTo(1, 8);
    }),
  );
});

it.each([
  [1, 10, 191],
  [3, 3, 4],
  [7, 100, 52],
])('%i failures in %i runs need %i passes', (failures, times, passes) => {
  expect(countPassesNeeded({ failures, times })).toBe(passes);
});

it.each([0.003, 0.02, 0.3])(
  'a bug that %d of all runs show is confirmed as fixed in less than 5 %% of the tries',
  (share) => {
    const rng = rngOf(1, 'rates');
    const tries = 4000;
    let expectedMisses = 0;
    for (let turn = 0; turn < tries; turn++) {
      // As with --fail-fast, which gives the least evidence.
      let times = 1;
      while (rng.float() >= share) times++;
      expectedMisses += (1 - share) ** countPassesToConfirm({ failures: 1, times });
    }
    // The margin is three standard errors of this estimate.
    expect(expectedMisses / tries).toBeLessThan(0.05 + 0.007);
  },
);

const rate = (failures: number, times: number) => ({ failures, times });

it.each([
  [rate(7, 100), rate(30, 100), true],
  [rate(7, 100), rate(15, 100), false],
  [rate(0, 50), rate(12, 50), true],
  [rate(1, 3), rate(3, 3), false],
  [rate(1000, 10_000), rate(1300, 10_000), false],
  [rate(30, 100), rate(7, 100), false],
])('from %j to %j is a clear rise: %s', (before, now, isRise) => {
  expect(hasRisen(before, now)).toBe(isRise);
});

it.each([
  [{ failures: 0, times: 0 }, true],
  [{ failures: 1e7, times: 1e7 }, true],
  [{ failures: 3, times: 2 }, false],
  [{ failures: -1, times: 2 }, false],
  [{ failures: 1, times: 2.5 }, false],
  [{ failures: 1, times: 1e7 + 1 }, false],
  [null, false],
])('%j are the counts of a bug file: %s', (value, expected) => {
  expect(isRecurrence(value)).toBe(expected);
});

it.each([
  [
    { failures: 2, times: 9, isSelected: true },
    { failures: 1, times: 8 },
  ],
  [
    { failures: 0, times: 9, isSelected: true },
    { failures: 0, times: 9 },
  ],
  [
    { failures: 2, times: 9 },
    { failures: 2, times: 9 },
  ],
] as const)('only a failure that selected its seed is left out of %j', (counts, expected) => {
  expect(removeSelected(counts)).toEqual(expected);
});

it.each([0, 1, 5, 30])(
  'the fewest failures that exceed %i of 60 equal those of a linear search',
  (failures) => {
    const before = { failures, times: 60 };
    for (let times = 1; times <= 40; times++) {
      const counts = Array.from({ length: times + 1 }, (_, count) => count);
      const fewest = counts.find((count) => hasRisen(before, { failures: count, times }));
      expect(countFailuresForRise(before, times), `of ${times}`).toBe(fewest);
    }
  },
);
