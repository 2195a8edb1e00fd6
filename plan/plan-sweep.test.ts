import { expect, it } from 'vitest';
import type { PlannedFault } from '../core/run/run.ts';
import { planSweep } from './plan-sweep.ts';

function listSweeps(firstSeed: number, variant: string) {
  const faults = [{ kind: 'ambush', variant } as PlannedFault];
  return Array.from({ length: 100 }, (_, at) =>
    planSweep({ seed: firstSeed + at, faults }),
  ).flatMap(({ sweep }) => sweep ?? []);
}

it.each([0, 1, 101, 12_345, 2 ** 32 - 100])(
  'the 100 seeds from %d have all shares of at least one round',
  (firstSeed) => {
    const rounds = Map.groupBy(listSweeps(firstSeed, 'power'), ({ round }) => round);
    const shares = [...rounds.values()].map((sweeps) => [
      ...new Set(sweeps.map(({ share }) => share)),
    ]);
    expect(shares).toContainEqual([0, 1, 2, 3, 4, 5, 6]);
  },
);

it('a run whose ambushes cut no power is no sweep', () => {
  expect(listSweeps(1, 'stall')).toEqual([]);
});
