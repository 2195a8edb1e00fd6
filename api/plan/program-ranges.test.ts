import { expect, it } from 'vitest';
import type { System } from '../../core/system/system.ts';
import { ambush } from '../../nemesis/ambush.ts';
import { disk } from '../../nemesis/disk.ts';
import { listProgramRanges } from './program-ranges.ts';

/** Returns the mean length of a seed, and the fraction of seeds in which a fault may restart nodes again and again. */
function summarizeRanges(hasCostlyStarts: boolean) {
  const system = { driver: { reportsLeader: true } } as System;
  const ranges = listProgramRanges(system, { nodes: 3, electionMs: 2000, hasCostlyStarts });
  const restarting = ranges.filter(({ fewFaults, omits }) =>
    fewFaults === undefined
      ? omits?.(ambush, 'power') !== true
      : fewFaults.some((fits) => fits(ambush, 'power')),
  );
  const totalMs = ranges.reduce((sum, { timeMs = 0 }) => sum + timeMs, 0);
  return { timeMs: totalMs / ranges.length, restarting: restarting.length / ranges.length };
}

it('gives a program with costly starts longer runs, and fewer seeds with many restarts', () => {
  const [usual, costly] = [summarizeRanges(false), summarizeRanges(true)];
  expect(costly.timeMs).toBeGreaterThan(1.25 * usual.timeMs);
  expect(costly.restarting).toBeLessThan(0.6 * usual.restarting);
  expect(costly.restarting).toBeGreaterThan(0);
});

it.each([
  ['disk', true],
  ['kill, disk:sync-error', true],
  ['all', false],
  ['kill:disk-server', false],
])('if --nemesis is "%s", every seed has a disk error: %s', (nemesis, expected) => {
  const system = { driver: { reportsLeader: true } } as System;
  const ranges = listProgramRanges(system, { nodes: 3, electionMs: 500, nemesis });
  const hasErrors = ranges.every(({ fewFaults }) => fewFaults?.[0]?.(disk, 'sync-error') === true);
  expect(hasErrors).toBe(expected);
});

it.each([1, 3])('plans no disk fault for %d nodes without data files', (nodes) => {
  const system = { driver: { reportsLeader: true } } as System;
  const countWithDisk = (hasNoDataFiles: boolean): number =>
    listProgramRanges(system, { nodes, electionMs: 500, hasNoDataFiles }).filter(
      ({ fewFaults, omits }) =>
        fewFaults?.some((fits) => fits(disk, 'full')) ?? omits?.(disk, 'full') !== true,
    ).length;
  expect(countWithDisk(false)).toBeGreaterThan(0);
  expect(countWithDisk(true)).toBe(0);
});
