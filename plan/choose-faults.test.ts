import { expect, it } from 'vitest';
import { getBundledSystem } from './registry/find-system.ts';
import { type PlanChoices, planBundled } from '../commands/testing/plans.ts';
import { leader } from '../workloads/leader.ts';
import { formatRunCommand } from './command-line.ts';
import { defaultRunOptions } from './options.ts';
import { createPlan } from './plan.ts';

const planned = (choices: PlanChoices) => planBundled(choices, 'local');

it('the command that reproduces a run includes its intensity and upgrade target', () => {
  const plan = planned({
    nemesis: 'upgrade,disk',
    nemesisIntensity: 'low',
    upgradeTo: ['preVote=off'],
  });
  expect(new Set(plan.faults.map(({ intensity }) => intensity))).toEqual(new Set(['low']));
  expect(formatRunCommand(plan, getBundledSystem('raft'))).toContain(
    '--nemesis-intensity low --upgrade-to preVote=off',
  );
});

it.each([1, 2, 3])('the first kill of a real cluster targets its leader (seed %i)', (seed) => {
  expect(planned({ nemesis: 'kill', seed }).faults[0]?.variant).toBe('leader');
});

it('a simulated system without a leader gets no faults for one', () => {
  const { faults } = planBundled({ system: 'quorum', nemesis: 'kill', nemesisInterval: '1s' });
  expect(faults.map(({ variant }) => variant)).not.toContain('leader');
});

it('the default faults force no failover in a system without a leader', () => {
  const listVariants = (system: string) =>
    planned({ system })
      .faults.map(({ variant }) => variant)
      .join();
  expect(listVariants('raft')).toMatch(/leader/);
  expect(listVariants('quorum')).not.toMatch(/leader/);
});

it('all omits faults that may need a privilege or a second version', () => {
  expect(planned({ nemesis: 'all' }).nemesis.join()).not.toMatch(/power|disk|clock|limit|upgrade/);
});

it.each<[PlanChoices, string]>([
  [{ nemesis: 'upgrade' }, 'add --upgrade-to'],
  [{ upgradeTo: ['preVote=off'] }, 'add --nemesis upgrade'],
  [{ nemesis: 'upgrade', upgradeTo: ['app:2'] }, 'expected --upgrade-to'],
  [{ nemesis: 'upgrade', upgradeTo: ['image=app:2'] }, 'needs --world docker'],
  [{ nemesis: 'upgrade', upgradeTo: ['preVote=maybe'] }, 'expected the setting preVote'],
  [{ nemesis: 'clock', system: 'etcd' }, 'use wall-clock'],
])('rejects %j', (choices, message) => {
  expect(() => planned(choices)).toThrow(message);
});

it('--nemesis all includes restart only if the system survives a restart of all nodes', () => {
  const listKinds = (system: string, nemesis: string) =>
    planned({ system, nemesis, nodes: 3 }).nemesis;
  expect(listKinds('raft', 'all')).toContain('restart');
  expect(listKinds('galera', 'all')).not.toContain('restart');
  expect(listKinds('galera', 'all,restart')).toContain('restart');
});

it('each seed of a swarm has a fault that is added to all, beside its own choice of the others', () => {
  const listKinds = (nemesis: string, seed: number) =>
    planBundled({ nemesis, seed, swarm: 'on' }).nemesis.map((name) => name.split(':')[0]);
  for (let seed = 1; seed <= 10; seed++) {
    const expected = new Set([...listKinds('all,-pause', seed), 'wipe']);
    expect(new Set(listKinds('all,wipe,-pause', seed))).toEqual(expected);
  }
});

it('the workload leader has a client for each node by default', () => {
  const raft = getBundledSystem('raft');
  const system = { ...raft, driver: { ...raft.driver, operations: ['leader'] } };
  const plan = createPlan({ workload: leader, system }, 'sim', { ...defaultRunOptions, nodes: 13 });
  expect(plan.concurrency).toBe(13);
});
