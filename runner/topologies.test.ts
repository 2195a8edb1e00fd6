import { describe, expect, it } from 'vitest';
import type { Json } from '../core/json.ts';
import { parseLeadership } from '../systems/custom/leadership.ts';
import { listFaultWindows } from './faults/fault-windows.ts';
import { isSettled } from './observer.ts';
import { type Scene, type Script, apply, runScript } from './testing/scripted-cluster.ts';

const toStatus = (node: string, reported: unknown) => parseLeadership(node, reported, String);

function createStore(): Pick<Script, 'respond'> {
  const data = new Map<unknown, Json>();
  return { respond: (_, op) => apply(data, op) };
}

/** n1 and n2 lead one shard each, in unrelated terms. n3 replaces either after 3 s of isolation. */
function createShardReports(): (node: string, scene: Scene) => ReturnType<typeof toStatus> {
  const shards = [
    { shard: 'a', leader: 'n1', term: 7 },
    { shard: 'b', leader: 'n2', term: 1 },
  ];
  return (node, scene) => {
    for (const shard of shards) {
      if (shard.leader === 'n3' || scene.isolatedMs(shard.leader) < 3000) continue;
      shard.leader = 'n3';
      shard.term++;
    }
    return toStatus(node, shards);
  };
}

describe('a cluster with a leader per shard', () => {
  it.each([
    [
      'every shard has a leader',
      [
        { shard: 'a', leader: true },
        { shard: 'b', leader: true },
      ],
      true,
    ],
    [
      'one shard has two',
      [
        { shard: 'a', leader: true },
        { shard: 'a', leader: true },
      ],
      false,
    ],
    [
      'one shard has none',
      [
        { shard: 'a', leader: true },
        { shard: 'b', leader: false },
      ],
      false,
    ],
    ['a node knows no shard', [['n1'], []], false],
    [
      'the nodes agree',
      [
        ['n1', 'n2'],
        ['n1', 'n2'],
      ],
      true,
    ],
    [
      'the nodes disagree',
      [
        ['n1', 'n2'],
        ['n1', 'n1'],
      ],
      false,
    ],
  ])('is settled or not if %s', (_, [first, second], expected) => {
    const statuses = { n1: toStatus('n1', first), n2: toStatus('n2', second) };
    expect(isSettled({ timeNs: 0, statuses })).toBe(expected);
  });

  it('waits for a takeover in the isolated shard, and counts it once', async () => {
    const { execution, exercised } = await runScript(
      { ...createStore(), inspect: createShardReports() },
      { time: '20s' },
      (plan) => ({ ...plan, faults: plan.faults.slice(0, 1) }),
    );
    const [isolation] = listFaultWindows(execution.history);
    expect(isolation?.failover?.to).toBe('n3');
    expect(isolation?.failover?.afterMs).toBeGreaterThanOrEqual(3000);
    expect(exercised?.failovers).toBe(1);
  });

  it.each([
    ['kill:leader', ['n1', 'n2']],
    ['kill:follower', ['n3']],
  ])('aims %s at every such node and at no other', async (nemesis, expected) => {
    const { execution, exercised } = await runScript(
      { ...createStore(), inspect: createShardReports() },
      { nemesis, nemesisInterval: '1s', time: '20s', rate: 20 },
    );
    const targets = listFaultWindows(execution.history).flatMap((window) => window.targets);
    expect([...new Set(targets)].sort()).toEqual(expected);
    expect(exercised?.failovers).toBe(0);
  });
});

it('a client that chooses the nodes itself gets no claim about any node', async () => {
  const traits = { defaultNodes: 3, needsBaseline: true, asksAllNodes: true };
  const run = await runScript({ ...createStore(), system: { traits } }, { time: '20s' });
  const { baseline, recovery, history } = run.execution;
  expect(run.operations.filter(({ node }) => node !== undefined)).toEqual([]);
  expect([baseline?.valid, recovery?.valid]).toEqual(['valid', 'valid']);
  expect(JSON.stringify([baseline, recovery, run.exercised])).not.toMatch(/\bn\d/);
  // Any node may be the primary, so each is isolated once, and no takeover is claimed.
  const isolations = listFaultWindows(history).slice(0, 3);
  expect(isolations.map(({ targets, failover }) => [targets, failover])).toEqual([
    [['n1'], undefined],
    [['n2'], undefined],
    [['n3'], undefined],
  ]);
});

it('clients and faults keep to the roles that allow them', async () => {
  const roles = [
    { name: 'store', nodes: ['n1', 'n2'], hasClients: false, hasFaults: true },
    { name: 'gateway', nodes: ['n3'], hasClients: true, hasFaults: false },
  ];
  const { operations, execution } = await runScript(
    { ...createStore(), system: { traits: { defaultNodes: 3, needsBaseline: true, roles } } },
    { nemesis: 'kill,partition', nemesisInterval: '1s', time: '30s', rate: 20 },
  );
  expect(new Set(operations.map(({ node }) => node))).toEqual(new Set(['n3']));
  const windows = listFaultWindows(execution.history).filter(({ activeNs }) => activeNs);
  expect(new Set(windows.map(({ targets }) => targets.join()))).toEqual(new Set(['n1', 'n2']));
});
