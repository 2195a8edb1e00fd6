// @module-tag gate
import { expect, it } from 'vitest';
import { listFaultEvents } from '../../core/history/read-history.ts';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import { campaign, run } from '../../index.ts';
import { skipReportsInFile } from '../../reports/testing/skip-reports.ts';

const store = createSuiteDirectory();
const options = { world: 'sim', nodes: 5, time: '12s', rate: 50, store } as const;
const fourKills = 'kill:n1,kill:n2,kill:n3,kill:n4';
skipReportsInFile();

it.each(['kill:n2', 'kill:one:n2', 'kill:n1,pause:one:n2'])(
  'a run is valid if %s has had an effect',
  async (nemesis) => {
    const { valid, reason } = await run({ ...options, workload: 'register', seed: 1, nemesis });
    expect(valid, reason).toBe('valid');
  },
);

it('a fault for the leader is refused if the system has none', async () => {
  const running = run({ ...options, workload: 'rw', system: 'quorum', nemesis: 'kill:leader' });
  await expect(running).rejects.toThrow('the system "quorum" has no leader');
});

it('a fault for the leader that falls into an election is not reported as one', async () => {
  const nemesis = { nemesis: 'kill:leader,pause:leader', nemesisInterval: '300ms', time: '4s' };
  const result = await run({ ...options, ...nemesis, workload: 'register', seed: 1 });
  const faults = listFaultEvents(result.run.history).filter(({ phase }) => phase === 'begin');
  const labels = faults.map((event) => {
    const { variant, summary } = event.value as Record<string, string>;
    return `${variant}: ${summary?.includes('(leader)') ? 'the leader' : 'another node'}`;
  });
  expect(new Set(labels)).toEqual(new Set(['leader: the leader', 'one: another node']));
});

it('a fault on one node does not stand for the same fault on another', async () => {
  const result = await run({ ...options, workload: 'register', seed: 1, nemesis: fourKills });
  const killed = result.plan.faults.flatMap(({ nodes = [] }) => nodes);
  const spared = ['n1', 'n2', 'n3', 'n4'].filter((node) => !killed.includes(node));
  expect(spared).toHaveLength(2);
  expect(result).toMatchObject({
    valid: 'unknown',
    reason: `not tried: kill:${spared.join(', kill:')} (never injected)`,
  });
});

it.each([
  ['kill,kill:leader', 'not tried: kill:leader (never injected)'],
  ['kill,crash:leader', 'not tried: kill:leader (never injected)'],
  ['flaky,latency', 'not tried: flaky:slow (never injected)'],
  ['all,latency', 'the fault "flaky" was never scheduled'],
])('no other fault stands for the variant that %s names', async (nemesis, reason) => {
  const result = await run({ ...options, workload: 'register', seed: 5, nemesis });
  expect(result.valid).toBe('unknown');
  expect(result.reason).toContain(reason);
});

it.each([
  // Each seed kills two of the four nodes.
  [fourKills, '1..1', 'unknown'],
  [fourKills, '1..6', 'valid'],
  // Seed 4 kills the leader, and seed 5 does not.
  ['kill,kill:leader', '5..5', 'unknown'],
  ['kill,kill:leader', '4..5', 'valid'],
])(
  'a campaign with %s and the seeds %s is %s',
  { tags: 'second-tier' },
  async (nemesis, seeds, valid) => {
    const result = await campaign({
      ...options,
      systems: ['raft'],
      workloads: ['register'],
      swarm: 'off',
      nemesisInterval: '5s',
      nemesis,
      workers: 1,
      seeds,
    });
    expect(result.valid).toBe(valid);
  },
);
