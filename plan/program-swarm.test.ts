import { expect, it } from 'vitest';
import type { Nemesis } from '../core/faults/nemesis.ts';
import type { Role } from '../core/system/roles.ts';
import type { System } from '../core/system/system.ts';
import { createTraits } from '../core/system/defaults.ts';
import { type CompleteNemesis, completeNemesis } from '../core/faults/complete-nemesis.ts';
import { nemeses } from '../nemesis/index.ts';
import { type ProgramSwarmOptions, listProfilesForProgram } from './program-swarm.ts';

const ambush = nemeses.ambush!;
const disk = nemeses.disk!;
const pause = nemeses.pause!;
const stop = nemeses.stop!;

/** Returns the mean length of a seed, and the fraction of seeds in which a fault may restart nodes again and again. */
function summarizeProfiles(hasCostlyStarts: boolean) {
  const system = { driver: { reportsLeader: true }, traits: createTraits() } as System;
  const profiles = listProfilesForProgram(system, { nodes: 3, electionMs: 2000, hasCostlyStarts });
  const restarting = profiles.filter(({ fewFaults, omits }) =>
    fewFaults === undefined
      ? omits?.(ambush, 'power') !== true
      : fewFaults.some((fits) => fits(ambush, 'power')),
  );
  const totalMs = profiles.reduce((sum, { timeMs = 0 }) => sum + timeMs, 0);
  return { timeMs: totalMs / profiles.length, restarting: restarting.length / profiles.length };
}

it('gives a program with costly starts longer runs, and fewer seeds with many restarts', () => {
  const [usual, costly] = [summarizeProfiles(false), summarizeProfiles(true)];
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
  const system = { driver: { reportsLeader: true }, traits: createTraits() } as System;
  const profiles = listProfilesForProgram(system, { nodes: 3, electionMs: 500, nemesis });
  const hasErrors = profiles.every(
    ({ fewFaults }) => fewFaults?.[0]?.(disk, 'sync-error') === true,
  );
  expect(hasErrors).toBe(expected);
});

it.each([1, 3])('plans no disk fault for %d nodes without data files', (nodes) => {
  const system = { driver: { reportsLeader: true }, traits: createTraits() } as System;
  const countWithDisk = (hasNoDataFiles: boolean): number =>
    listProfilesForProgram(system, { nodes, electionMs: 500, hasNoDataFiles }).filter(
      ({ onlyFault, fewFaults, omits }) =>
        onlyFault === undefined &&
        (fewFaults?.some((fits) => fits(disk, 'full')) ?? omits?.(disk, 'full') !== true),
    ).length;
  expect(countWithDisk(false)).toBeGreaterThan(0);
  expect(countWithDisk(true)).toBe(0);
});

const compact = completeNemesis({ name: 'compact' } as Nemesis);
const withAction = {
  driver: {},
  traits: createTraits(),
  extensions: { nemeses: [compact] },
} as unknown as System;

it.each([1, 3])("an operator's action on %d nodes meets crashes, stalls and stops", (nodes) => {
  const profiles = listProfilesForProgram(withAction, { nodes, electionMs: 500 });
  const partners = profiles
    .filter(({ fewFaults }) => fewFaults?.[0]?.(compact, 'cluster') === true)
    .flatMap(({ fewFaults = [] }) => fewFaults);
  const meets = (nemesis: CompleteNemesis, variant: string): boolean =>
    partners.some((fits) => fits(nemesis, variant));
  expect([meets(ambush, 'kill'), meets(ambush, 'stall'), meets(stop, 'one')]).not.toContain(false);
});

it.each<[string, Partial<ProgramSwarmOptions>, boolean]>([
  ['all faults', {}, true],
  ['no data files', { hasNoDataFiles: true }, false],
  ['faults by name', { nemesis: 'kill' }, false],
])("with %s, a sweep's seed has only power losses and actions: %s", (_, options, expected) => {
  const common = { nodes: 3, electionMs: 500, isSweep: true };
  const isSweep = listProfilesForProgram(withAction, { ...common, ...options }).every(
    ({ fewFaults: [first, second, ...others] = [] }) =>
      first?.(ambush, 'power') === true &&
      second?.(compact, 'cluster') === true &&
      others.length === 0,
  );
  expect(isSweep).toBe(expected);
});

const role = { nodeNames: [], dependsOn: [], hasClients: true, hasFaults: true };
const nodes = ['n1', 'n2', 'n3'];

it.each<[string, Partial<ProgramSwarmOptions>, readonly Role[] | undefined, number]>([
  ['three nodes', {}, undefined, 1 / 4],
  ['five nodes', { nodes: 5 }, undefined, 1 / 4],
  ['costly starts', { hasCostlyStarts: true }, undefined, 1 / 8],
  ['two nodes', { nodes: 2 }, undefined, 0],
  ['a role that is a quorum', {}, [{ ...role, name: 'db', kind: 'quorum', nodes }], 1 / 4],
  [
    'a quorum without faults',
    {},
    [{ ...role, name: 'db', kind: 'quorum', nodes, hasFaults: false }],
    0,
  ],
  ['stateless replicas', {}, [{ ...role, name: 'web', kind: 'replicas', nodes }], 0],
  ['handovers by name', { nemesis: 'ambush:handover' }, undefined, 1],
  ['other faults by name', { nemesis: 'ambush,kill' }, undefined, 0],
  ['no power losses', { nemesis: 'all,-power' }, undefined, 0],
  ['no handovers', { nemesis: 'all,-ambush:handover' }, undefined, 0],
  ['no disk errors', { nemesis: 'all,-disk' }, undefined, 1 / 4],
])('with %s, the expected share of the seeds has handovers', (_, options, roles, expected) => {
  const system = { driver: { reportsLeader: true }, traits: createTraits({ roles }) } as System;
  const profiles = listProfilesForProgram(system, { nodes: 3, electionMs: 500, ...options });
  const share =
    profiles.filter(({ onlyFault }) => onlyFault?.variant === 'handover').length / profiles.length;
  expect(share).toBeCloseTo(expected, expected % 1 === 0 ? 9 : 1);
});

it('pauses a single node without a disk in every seed, because no other fault is sure to act', () => {
  const system = { driver: {}, traits: createTraits({ isInMemory: true }) } as System;
  const profiles = listProfilesForProgram(system, {
    nodes: 1,
    electionMs: 500,
    hasNoDataFiles: true,
  });
  expect(profiles.every(({ fewFaults }) => fewFaults?.[0]?.(pause, 'one') === true)).toBe(true);
});
