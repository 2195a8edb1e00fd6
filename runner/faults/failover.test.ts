import { expect, it } from 'vitest';
import type { Json } from '../../core/json.ts';
import { getBundledParts } from '../../plan/registry/parts.ts';
import { type Script, apply, rejected, runScript } from '../testing/scripted-cluster.ts';
import { explain } from '../../reports/explanation/explain.ts';

/** n3 is the primary and never steps down. n1 takes over after `failoverMs`, with or without the data. */
function primaryBackup(failoverMs: number, { keepsData }: { keepsData: boolean }): Script {
  const data = new Map<unknown, Json>();
  const backup = keepsData ? data : new Map<unknown, Json>();
  return {
    respond(node, op, scene) {
      if (node === 'n3') return apply(data, op);
      return node === 'n1' && scene.isolatedMs('n3') > failoverMs ? apply(backup, op) : rejected;
    },
  };
}

function listIsolations({ faultEvents }: Awaited<ReturnType<typeof runScript>>) {
  return faultEvents.flatMap(({ value }) => {
    const { targets, seen } = value as {
      targets: string[];
      seen?: { failover?: { to: string | null; afterMs: number } };
    };
    const { to, afterMs } = seen?.failover ?? {};
    return afterMs === undefined ? [] : [{ targets, to, afterS: Math.floor(afterMs / 1000) }];
  });
}

it('the default faults find a split brain that takes 20 s to develop', async () => {
  const run = await runScript(primaryBackup(20_000, { keepsData: false }));
  expect(listIsolations(run)).toEqual([{ targets: ['n3'], to: 'n1', afterS: 20 }]);
  expect(run.valid).toBe('invalid');
});

it('an explanation has the forced failover, even if the damage shows only after other faults', async () => {
  const correct = primaryBackup(1000, { keepsData: true });
  const updatedMs = new Map();
  const results = await runScript({
    respond(node, op, scene) {
      if (op.op !== 'read') updatedMs.set(op.key, scene.nowMs);
      // What was written before the failover disappears much later.
      const isLost = op.op === 'read' && scene.nowMs > 28_000 && updatedMs.get(op.key) < 3000;
      return isLost ? { phase: 'ok', value: null } : correct.respond(node, op, scene);
    },
  });
  const { story = [] } = explain({ history: results.execution.history, results }) ?? {};
  expect(story).toContainEqual(expect.stringContaining('n1 acknowledged a write'));
});

it('no other fault overlaps the isolation, and a kill still follows it', async () => {
  const run = await runScript(primaryBackup(20_000, { keepsData: true }));
  const events = run.faultEvents.map(({ fault, phase }) => `${fault} ${phase}`);
  expect(events.slice(0, 4)).toEqual(
    ['begin', 'active', 'heal', 'end'].map((phase) => `partition ${phase}`),
  );
  expect(events).toContain('kill end');
  expect(run.valid).toBe('valid');
});

it('the isolation ends after 25 s if no node takes over', async () => {
  const run = await runScript(primaryBackup(Infinity, { keepsData: true }));
  expect(listIsolations(run)).toEqual([{ targets: ['n3'], to: null, afterS: 25 }]);
});

it('if every node acknowledges writes, they are isolated, fastest first, until one is missed', async () => {
  const data = new Map<unknown, Json>();
  const run = await runScript({
    latencyMs: (node) => ({ n1: 40, n2: 30, n3: 20 })[node]!,
    respond: (_, op, scene) =>
      scene.isolatedMs('n2') >= 0 && scene.isolatedMs('n2') < 3000 ? rejected : apply(data, op),
  });
  expect(listIsolations(run)).toMatchObject([
    { targets: ['n3'], afterS: 0 },
    { targets: ['n2'], afterS: 3 },
  ]);
});

it.each([{ nemesis: 'partition,kill' }, { nemesisInterval: '5s' }])(
  '%o keeps its meaning',
  async (options) => {
    const run = await runScript(
      { ...primaryBackup(20_000, { keepsData: false }), storesData: true },
      options,
    );
    expect(listIsolations(run)).toEqual([]);
    expect(run.operations.some(({ stage }) => stage === 'restart')).toBe(false);
  },
);

it('a new leader ends the isolation if the workload has no writes', async () => {
  const run = await runScript(
    {
      respond: () => ({ phase: 'ok', value: null }),
      inspect(id, scene) {
        const isOver = scene.heals > 0 || scene.isolatedMs('n3') > 3000;
        const [leader, term] = isOver ? ['n1', 2] : ['n3', 1];
        return { id, role: id === leader ? 'leader' : 'follower', term, leader };
      },
    },
    { workload: 'leader' },
  );
  expect(listIsolations(run)).toEqual([{ targets: ['n3'], to: 'n1', afterS: 3 }]);
});

it('the isolation fits into a short --time', async () => {
  const run = await runScript(primaryBackup(20_000, { keepsData: false }), { time: '5s' });
  expect(listIsolations(run)).toEqual([{ targets: ['n3'], to: null, afterS: 4 }]);
});

it('the node that accepts writes is killed if links cannot be cut', async () => {
  const script = primaryBackup(Infinity, { keepsData: true });
  const { launch } = getBundledParts('rw', 'raft').system;
  const run = await runScript({
    ...script,
    system: {
      launch: { ...launch, ports: launch.ports.filter(({ reachedBy }) => reachedBy === 'clients') },
    },
  });
  expect(run.faultEvents[0]?.fault).toBe('kill');
  expect(listIsolations(run)).toEqual([{ targets: ['n3'], to: null, afterS: 25 }]);
});

it.each([1, 2, 3])(
  'a primary that survived the isolation is killed next (seed %i)',
  async (seed) => {
    const run = await runScript(primaryBackup(Infinity, { keepsData: true }), { seed });
    expect(run.faultEvents.find(({ fault }) => fault === 'kill')?.value).toMatchObject({
      targets: ['n3'],
    });
  },
);
