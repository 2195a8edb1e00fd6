import { expect, it } from 'vitest';
import { getBundledSystem } from './registry/find-system.ts';
import { type PlanChoices, planBundled } from '../commands/testing/plans.ts';
import { listUnaimedElections } from './aimed-elections.ts';

const raft = getBundledSystem('raft');

it.each(['local', 'docker'] as const)('a default run in %s aims at elections', (world) => {
  const plan = planBundled({}, world);
  expect(plan.faults.slice(0, 2)).toMatchObject([
    { variant: 'idle-leader' },
    { until: 'failover' },
  ]);
  const ambushes = plan.faults.filter(({ kind }) => kind === 'ambush');
  expect(new Set(ambushes.map(({ variant }) => variant)).size).toBe(6);
  expect(ambushes.every(({ isOptional }) => isOptional)).toBe(true);
  expect(listUnaimedElections(plan, raft)).toEqual([]);
});

it('the shortest run that aims at elections still kills a node', () => {
  for (let seed = 0; seed < 50; seed++) {
    const kinds = planBundled({ time: '20s', seed }, 'local').faults.map(({ kind }) => kind);
    expect(new Set(kinds)).toEqual(new Set(['ambush', 'partition', 'kill']));
  }
});

it.each<[PlanChoices, string]>([
  [{ time: '10s' }, 'for at least 20 s'],
  [{ nemesis: 'kill' }, 'add ambush to --nemesis'],
])('a run with %j says how to aim at elections', (choices, advice) => {
  expect(listUnaimedElections(planBundled(choices, 'local'), raft)[0]?.reason).toContain(advice);
});

it('a system without elections gets neither ambushes nor the advice', () => {
  const plan = planBundled({ system: 'quorum' }, 'local');
  expect(plan.nemesis).not.toContain('ambush');
  expect(listUnaimedElections(plan, getBundledSystem('quorum'))).toEqual([]);
});
