import { describe, expect, it } from 'vitest';
import type { Json } from '../core/json.ts';
import type { Role, RoleKind } from '../core/system/roles.ts';
import { completeNemesis } from '../core/faults/complete-nemesis.ts';
import { unreachable } from '../nemesis/unreachable.ts';
import { parseLeadership } from '../systems/custom/leadership.ts';
import { listFaultScopes } from './faults/fault-scopes.ts';
import { listFaultWindows } from './faults/fault-windows.ts';
import { type Observer, isSettled } from './observer.ts';
import {
  type Scene,
  type Script,
  apply,
  rejected,
  runScript,
  createStore,
} from './testing/scripted-cluster.ts';
import { formatWhole } from '../reports/document/verbose.ts';
import { createRunDocument } from '../reports/run-document.ts';

const toStatus = (node: string, reported: unknown) => parseLeadership(node, reported, String);

function role(name: string, kind: RoleKind, nodes: readonly string[]): Role {
  const nodeNames = nodes.map((_, at) => (nodes.length === 1 ? name : `${name}-${at + 1}`));
  return { name, kind, nodes, nodeNames, dependsOn: [], hasClients: true, hasFaults: true };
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
  const claim = (shard: string, leader = true) => ({ shard, leader });

  it.each([
    ['every shard has a leader', claim('a'), claim('b'), true],
    ['one shard has two', claim('a'), claim('a'), false],
    ['one shard has none', claim('a'), claim('b', false), false],
    ['a node knows no shard', ['n1'], [], false],
    ['the nodes agree', ['n1', 'n2'], ['n1', 'n2'], true],
    ['the nodes disagree', ['n1', 'n2'], ['n1', 'n1'], false],
  ])('is settled or not if %s', (_, first, second, expected) => {
    const statuses = { n1: toStatus('n1', first), n2: toStatus('n2', second) };
    expect(isSettled({ timeNs: 0, statuses })).toBe(expected);
  });

  it('waits for a takeover in the isolated shard, and counts it once', async () => {
    const { execution, exercised } = await runScript(
      { ...createStore(), inspect: createShardReports() },
      { time: '20s' },
      (plan) => ({ ...plan, faults: plan.faults.filter(({ until }) => until === 'failover') }),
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
    { ...role('store', 'quorum', ['n1', 'n2']), hasClients: false },
    { ...role('gateway', 'server', ['n3']), hasFaults: false },
  ];
  const { operations, execution } = await runScript(
    { ...createStore(), system: { traits: { defaultNodes: 3, needsBaseline: true, roles } } },
    { nemesis: 'kill,partition', nemesisInterval: '1s', time: '30s', rate: 20 },
  );
  expect(new Set(operations.map(({ node }) => node))).toEqual(new Set(['n3']));
  const windows = listFaultWindows(execution.history).filter(({ activeNs }) => activeNs);
  expect(new Set(windows.map(({ targets }) => targets.join()))).toEqual(new Set(['n1', 'n2']));
});

describe('two replicas with a database', () => {
  const roles = [
    { ...role('db', 'server', ['n1']), hasClients: false },
    { ...role('web', 'replicas', ['n2', 'n3']), dependsOn: ['db'] },
  ];
  const system = { traits: { defaultNodes: 3, needsBaseline: true, roles } };
  const options = { time: '15s', rate: 20 };

  it('get one default fault at a time, and are valid without those that the world lacks', async () => {
    const { execution, valid, reason, exercised } = await runScript(
      { ...createStore(), system },
      options,
    );
    expect(valid, reason).toBe('valid');
    const windows = listFaultWindows(execution.history).filter(({ activeNs }) => activeNs);
    const hits = windows.map(
      ({ fault, targets }) => `${fault} ${targets[0] === 'n1' ? 'db' : 'web'}`,
    );
    expect(hits.toSorted()).toEqual(['kill db', 'kill web', 'partition web']);
    for (const [at, { beginNs }] of windows.entries()) {
      expect(beginNs).toBeGreaterThan(windows[at - 1]?.healNs ?? 0);
    }
    expect(exercised?.notTried.join('; ')).toMatch(
      /^pause \([^;]*cannot pause nodes\); reset \([^;]*cannot impair the links[^;]*\); final restart[^;]*;[^;]*$/,
    );
  });

  it('follow a database that needs its `startTimeoutMs` in the final restart', async () => {
    const startsMs = new Map<string, number>();
    const { valid, reason } = await runScript(
      {
        ...createStore(),
        storesData: true,
        system: { traits: { ...system.traits, startTimeoutMs: 90_000 } },
        onStart(node, { nowMs, fullRestarts }) {
          if (fullRestarts > 0) startsMs.set(node, nowMs);
        },
        inspect(id, { nowMs }) {
          if (nowMs < (startsMs.get('n1') ?? -Infinity) + 50_000) throw new Error('recovering');
          return { id, role: 'equal', term: 0 };
        },
      },
      options,
    );
    expect(valid, reason).toBe('valid');
    expect(startsMs.get('n2')! - startsMs.get('n1')!).toBeGreaterThanOrEqual(50_000);
  });

  it.each([
    ['partition:all:web/db', 'n1>n2 n1>n3 n2>n1 n3>n1'],
    ['partition:isolate-one:db/web', 'n1>n2 n1>n3 n2>n1 n3>n1'],
    ['partition:all', 'n1>n2 n1>n3 n2>n1 n2>n3 n3>n1 n3>n2'],
  ])('lose exactly the expected links under %s', async (nemesis, links) => {
    const { execution } = await runScript({ ...createStore(), system }, { ...options, nemesis });
    const cuts = listFaultWindows(execution.history).map(({ cut = [] }) =>
      cut
        .map(({ from, to }) => `${from}>${to}`)
        .sort()
        .join(' '),
    );
    expect(new Set(cuts)).toEqual(new Set([links]));
  });

  it.each([
    ['unknown', 'keeps', /^no \w+ succeeded within 30 s after all faults were healed/],
    ['invalid', 'has lost', /^not linearizable/],
  ])(
    'are restarted if they hang, and are %s if the database %s the data',
    async (expected, fate, why) => {
      const data = new Map<unknown, Json>();
      const restarted = new Set<string>();
      const script: Script = {
        system,
        storesData: true,
        onStart(node, { nowMs }) {
          if (nowMs < 30_000) return;
          restarted.add(node);
          if (fate === 'has lost') data.clear();
        },
        respond: (node, op, { heals }) =>
          heals > 0 && !restarted.has(node) ? rejected : apply(data, op),
      };
      const { valid, reason } = await runScript(script, options);
      expect([valid, [...restarted].sort()]).toEqual([expected, ['n2', 'n3']]);
      expect(reason).toMatch(why);
    },
  );

  it('get every planned fault even if they are slow to start', async () => {
    const starts = new Map<string, number>();
    const script: Script = {
      ...createStore(),
      system,
      onStart: (node, { nowMs }) => starts.set(node, nowMs),
      inspect(id, { nowMs }) {
        if (nowMs < (starts.get(id) ?? -Infinity) + 20_000) throw new Error('starting');
        return { id, role: 'equal', term: 0 };
      },
    };
    const { plan, execution } = await runScript(script, { ...options, time: '30s' });
    const kills = listFaultWindows(execution.history).filter(({ fault }) => fault === 'kill');
    expect(kills).toHaveLength(plan.faults.filter(({ kind }) => kind === 'kill').length);
  });

  it('start after the database responds when all nodes are restarted', async () => {
    const starts = new Map<string, number>();
    const script: Script = {
      ...createStore(),
      system,
      storesData: true,
      onStart(node, { nowMs, fullRestarts }) {
        if (fullRestarts > 0) starts.set(node, nowMs);
      },
      inspect(id, { nowMs }) {
        if (id === 'n1' && nowMs < (starts.get(id) ?? -Infinity) + 3000) throw new Error('loading');
        return { id, role: 'equal', term: 0 };
      },
    };
    const { valid, reason } = await runScript(script, options);
    expect(valid, reason).toBe('valid');
    expect([...starts.keys()]).toEqual(['n1', 'n2', 'n3']);
    expect(starts.get('n2')! - starts.get('n1')!).toBeGreaterThanOrEqual(3000);
  });

  it('find a target for every partition', async () => {
    const { faults } = await runScript(
      { ...createStore(), system },
      { ...options, nemesis: 'partition', nemesisInterval: '1s' },
    );
    expect(faults).toMatchObject([{ fault: 'partition', failed: 0 }]);
  });

  it('are told by name which role no fault hit, while the results keep the IDs', async () => {
    const {
      plan,
      execution,
      operations: _,
      faultEvents,
      ...results
    } = await runScript({ ...createStore(), system }, { ...options, nemesis: 'kill:db' });
    expect(faultEvents[0]?.value).toMatchObject({ targets: ['n1'] });
    expect(Object.keys(results.exercised?.nodes ?? {})).toEqual(['n2', 'n3']);
    const about = { name: '', path: '', startedAt: '', command: '', facts: {} };
    const text = formatWhole(
      createRunDocument({ ...about, plan, history: execution.history, results }),
    );
    expect(text).toContain('faults on the role web (no effective fault targeted it)');
    expect(text).toMatch(/served by +web-1 [\d.]+ %, web-2 \d+/);
    expect(text).not.toMatch(/\bn\d|failover/);
  });
});

it('a quorum behind a replica fails over before the other default faults begin', async () => {
  const roles = [
    { ...role('store', 'quorum', ['n1', 'n2']), hasClients: false },
    { ...role('web', 'replicas', ['n3']), dependsOn: ['store'] },
  ];
  const inspect: Script['inspect'] = (id, { nowMs }) =>
    id === 'n3'
      ? { id, role: 'equal', term: 0 }
      : toStatus(id, {
          shard: 'store',
          leader: nowMs < 9000 ? 'n1' : 'n2',
          term: nowMs < 9000 ? 1 : 2,
        });
  const { execution, valid, reason } = await runScript(
    { ...createStore(), inspect, system: { traits: { defaultNodes: 3, roles } } },
    { rate: 20, time: '30s' },
  );
  expect(valid, reason).toBe('valid');
  const [isolation, ...others] = listFaultWindows(execution.history).filter(
    ({ activeNs }) => activeNs,
  );
  expect(isolation).toMatchObject({ targets: ['n1'], failover: { to: 'n2' } });
  expect(isolation?.cut?.map(({ to }) => to)).toEqual(['n2', 'n1']);
  expect(others[0]?.beginNs).toBeGreaterThan(isolation?.healNs ?? Infinity);
  expect(
    others
      .map(({ fault }) => fault)
      .sort()
      .join(),
  ).toBe('kill,kill,partition,partition');
});

it('`unreachable` hits only nodes that clients talk to', () => {
  const roles = [
    { ...role('db', 'server', ['n1']), hasClients: false },
    role('web', 'replicas', ['n2', 'n3']),
  ];
  const observer = { leaders: () => [], countShards: () => 0 } as unknown as Observer;
  const planned = { kind: 'unreachable', variant: 'one', atMs: 0, durationMs: 1, draw: 1 };
  const options = { nodes: ['n1', 'n2', 'n3'], roles, faulted: new Set<string>(), observer };
  const scopes = listFaultScopes(planned, completeNemesis(unreachable), options);
  expect(scopes.map(({ nodes }) => nodes)).toEqual([['n2', 'n3']]);
});

describe('several leaders after healing', () => {
  /** n2 takes over in the first partition. n1 goes on claiming to lead until the given time. */
  function runUntilStepDown(stepDownMs: number, script: Partial<Script> = {}, shards = ['', '']) {
    const inspect: Script['inspect'] = (node, { heals, nowMs }) => {
      const leads = { n1: nowMs < stepDownMs, n2: heals > 0 }[node] ?? false;
      const shard = node === 'n2' && heals > 0 ? shards[1] : shards[0];
      // n3 never becomes ready, so that only the leaders decide between invalid and unknown.
      if (node === 'n3' && heals > 0) throw new Error('down');
      return toStatus(node, { leader: leads, ...(shard === '' ? {} : { shard }) });
    };
    const options = { nemesis: 'partition', time: '5s', nemesisInterval: '2s', rate: 20 };
    return runScript({ ...createStore(), inspect, ...script }, options);
  }

  it('are a violation under any workload', async () => {
    const { valid, reason } = await runUntilStepDown(Infinity);
    expect(valid).toBe('invalid');
    expect(reason).toMatch(/^split brain: n1, n2 claimed to lead since .* still 120 s after/);
  });

  it('are none if one steps down before the deadline', async () => {
    expect((await runUntilStepDown(100_000)).valid).toBe('unknown');
  });

  it('are none in different shards', async () => {
    expect((await runUntilStepDown(Infinity, {}, ['a', 'b'])).valid).toBe('unknown');
  });

  it('are none if the system leaves the demotion to an operator', async () => {
    const system = { traits: { defaultNodes: 3, mayKeepFormerLeader: true } };
    expect((await runUntilStepDown(Infinity, { system })).valid).toBe('unknown');
  });
});

it.each(['register', 'lock'])(
  'every operation of %s succeeds on one contended key at a low rate',
  async (workload) => {
    const data = new Map<unknown, Json>();
    const mismatch = { phase: 'fail', reason: 'mismatch', error: 'no' } as const;
    let lease = { token: 0, endMs: 0 };
    const respond: Script['respond'] = (_, { op, key, value }, { nowMs }) => {
      if (op === 'read' || op === 'write') return apply(data, { op, key: key ?? 0, value });
      if (op === 'cas') {
        const [from, to = null] = value as Json[];
        if (from !== (data.get(key) ?? null)) return mismatch;
        data.set(key, to);
      } else if (op === 'acquire') {
        if (nowMs < lease.endMs) return mismatch;
        lease = { token: lease.token + 1, endMs: nowMs + 1000 };
        return { phase: 'ok', value: lease.token };
      } else {
        const token = op === 'release' ? value : (value as { token: number }).token;
        if (token !== lease.token || nowMs >= lease.endMs) return mismatch;
        if (op === 'release') lease.endMs = 0;
      }
      return { phase: 'ok', value };
    };
    const operations = ['read', 'write', 'cas', 'acquire', 'release', 'guarded-write'];
    const { stats } = await runScript(
      { respond, operations, system: { traits: { defaultNodes: 3 } } },
      { workload, keys: 1, concurrency: 30, rate: 20, time: '10s', nemesis: 'none' },
    );
    const successes = Object.values(stats.byOp).map(({ ok }) => ok);
    expect(successes).toHaveLength(3);
    expect(Math.min(...successes)).toBeGreaterThan(5);
  },
);

it('lets a server that starts slowly serve clients between its kills', async () => {
  const data = new Map<unknown, Json>();
  let refusals = 0;
  const roles = [role('db', 'server', ['n1']), role('web', 'replicas', ['n2', 'n3'])];
  const script: Script = {
    system: { traits: { defaultNodes: 3, roles } },
    onStart: () => (refusals = 15),
    respond: (_, op) => (refusals-- > 0 ? rejected : apply(data, op)),
  };
  const { execution } = await runScript(script, { nemesis: 'kill:db', time: '30s' });
  const served: number[] = [];
  let count = 0;
  for (const event of execution.history.events()) {
    if (event.phase === 'begin') served.push(count);
    if (event.phase === 'end') count = 0;
    if (event.phase === 'ok') count++;
  }
  expect(served.length).toBeGreaterThan(2);
  expect(Math.min(...served)).toBeGreaterThanOrEqual(40);
});
