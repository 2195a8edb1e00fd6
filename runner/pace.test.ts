import { describe, expect, it } from 'vitest';
import type { Op, Outcome } from '../core/history/event.ts';
import type { Json } from '../core/json.ts';
import { listRoles } from '../core/system/roles.ts';
import { createExplicitPlan } from './schedule/explicit-plan.ts';
import { listFaultWindows } from './faults/fault-windows.ts';
import { type Script, createStore, rejected, runScript } from './testing/scripted-cluster.ts';

const timedOut: Outcome = { phase: 'info', reason: 'timeout', error: 'no response' };
const kills = { nemesis: 'kill', time: '15s', rate: 10 };

/** A correct store that serves only reads for some time after its first restart. */
function createSlowStore(recoveryMs: number): Script {
  const store = createStore();
  let readyMs = 0;
  return {
    onStart: (_, { nowMs }) => (readyMs ||= nowMs + recoveryMs),
    respond: (node, op, scene) =>
      op.op === 'write' && scene.nowMs < readyMs ? rejected : store.respond(node, op, scene),
  };
}

describe('a system that recovers slowly', () => {
  it('gets a longer run with a write between its kills, and so does its replay', async () => {
    const { valid, plan, execution, operations } = await runScript(createSlowStore(18_000), kills);
    const windows = listFaultWindows(execution.history);
    const writes = operations.filter(({ op, phase }) => op === 'write' && phase === 'ok');
    expect(valid).toBe('valid');
    expect(windows.length).toBeGreaterThan(1);
    for (const [at, { beginNs }] of windows.entries()) {
      const fromNs = windows[at - 1]?.healNs ?? 0;
      expect(writes.some(({ timeNs }) => timeNs > fromNs && timeNs <= beginNs)).toBe(true);
    }
    const replay = createExplicitPlan({ plan, ...execution }).plan;
    expect(replay.faults.filter(({ atMs }) => atMs < replay.timeMs)).toHaveLength(windows.length);
  });

  it('is unknown if it misses the deadline, although it recovers in the end', async () => {
    const { valid, reason } = await runScript(createSlowStore(40_000), kills);
    expect(valid).toBe('unknown');
    expect(reason).toContain('made no progress for 30 s');
  });

  it('gets the listed operations of a fault that is late only once it has begun', async () => {
    const fault = { kind: 'kill', variant: 'one', draw: 0, isScheduled: true } as const;
    const { execution, operations } = await runScript(createStore(), kills, (plan) => ({
      ...plan,
      rate: 0,
      ops: 1,
      operations: [{ atNs: 2.5e9, worker: 0, op: 'write', key: 0, value: 77 }],
      // The serial one waits in vain until n2 is back.
      faults: [
        { ...fault, nodes: ['n1'], atMs: 500, durationMs: 100 },
        { ...fault, nodes: ['n2'], atMs: 1000, durationMs: 9000 },
        { ...fault, nodes: ['n3'], atMs: 2000, durationMs: 1000, isSerial: true },
      ],
    }));
    const { beginNs } = listFaultWindows(execution.history)[2]!;
    expect(beginNs).toBeGreaterThan(5e9);
    expect(operations.find(({ value }) => value === 77)?.timeNs).toBeCloseTo(beginNs + 0.5e9, -8);
  });

  it('does not postpone the faults of a schedule', async () => {
    const { execution } = await runScript(createSlowStore(18_000), kills, (plan) => ({
      ...plan,
      nemesisFile: 'faults.json',
      faults: plan.faults
        .slice(0, 2)
        .map((fault, at) => ({ ...fault, atMs: 2000 * (at + 1), durationMs: 500 })),
    }));
    expect(listFaultWindows(execution.history).map(({ beginNs }) => beginNs)).toEqual([2e9, 4e9]);
  });
});

it.each([1, 2, 3, 4])('the first kill interrupts an update (seed %i)', async (seed) => {
  const store = createStore();
  const { execution, operations } = await runScript(
    { respond: (node, ...rest) => (node === 'n2' ? store.respond(node, ...rest) : rejected) },
    { ...kills, rate: 20, seed },
  );
  const { targets, beginNs } = listFaultWindows(execution.history)[0]!;
  expect(targets).toEqual(['n2']);
  const last = operations.findLast(({ node, timeNs }) => node === 'n2' && timeNs <= beginNs);
  expect(last).toMatchObject({ op: 'write', phase: 'invoke' });
});

it.each([
  ['unknown', 'hangs', ['n1', 'n2', 'n3'], timedOut, Infinity],
  ['unknown', 'refuses although no node did before', ['n1', 'n2', 'n3'], rejected, Infinity],
  ['valid', 'needs 20 s', ['n1', 'n2', 'n3'], timedOut, 20_000],
  ['valid', 'refuses as the followers did', ['n1'], rejected, Infinity],
  ['unknown', 'hangs although the followers refused', ['n1'], timedOut, Infinity],
])('a run is %s if a restarted node %s', async (expected, _, ...[servers, outcome, forMs]) => {
  const store = createStore();
  let backMs = 0;
  const script: Script = {
    onStart: (_node, { nowMs }) => (backMs = nowMs + forMs),
    respond(node, op, scene) {
      if (node === 'n1' && scene.nowMs < backMs) return outcome;
      return backMs > 0 || servers.includes(node) ? store.respond(node, op, scene) : rejected;
    },
  };
  const { valid, reason } = await runScript(script, { ...kills, nemesis: 'kill:n1', time: '6s' });
  expect(valid, reason).toBe(expected);
  expect(reason.startsWith('n1 served clients earlier')).toBe(expected === 'unknown');
});

it.each([
  { isDeclared: true, takesOver: true, expected: 'valid' },
  { isDeclared: false, takesOver: true, expected: 'valid' },
  { isDeclared: false, takesOver: false, expected: 'unknown' },
])(
  'silent standbys are $expected (declared: $isDeclared, take over: $takesOver)',
  async ({ isDeclared, takesOver, expected }) => {
    const store = createStore();
    const roles = listRoles({ nodes: 3 }).map((role) => ({ ...role, hasStandbys: true as const }));
    let primary = 'n1';
    const script: Script = {
      system: { traits: { defaultNodes: 3, needsBaseline: true, ...(isDeclared && { roles }) } },
      onStart(node) {
        if (takesOver && node === primary) primary = node === 'n1' ? 'n2' : 'n1';
      },
      inspect(id) {
        if (id !== primary) throw new Error('connection refused');
        return { id, role: 'equal', term: 0 };
      },
      respond: (node, ...rest) => (node === primary ? store.respond(node, ...rest) : rejected),
    };
    const { valid, reason } = await runScript(script, kills);
    expect(valid, reason).toBe(expected);
    expect(reason.startsWith('n2, n3 never became ready')).toBe(!takesOver);
  },
);

/** Accepts every update at once, but applies none from a kill until some time after the restart. */
function createPipeline(recoveryMs: number): Script {
  const input: Op[] = [];
  const output = new Map<Op['key'], Json[]>();
  let readyMs = 0;
  return {
    operations: ['enqueue', 'dequeue', 'add-and-get', 'read', 'write'],
    onKill: () => (readyMs = Infinity),
    onStart: (_, { nowMs }) => (readyMs = nowMs + recoveryMs),
    respond(_, request, { nowMs }) {
      for (const { key, value } of nowMs >= readyMs ? input.splice(0) : [])
        output.set(key, [...(output.get(key) ?? []), value]);
      const values = output.get(request.key) ?? [];
      if (request.op === 'dequeue') return { phase: 'ok', value: values.shift() ?? null };
      if (request.op === 'read') return { phase: 'ok', value: values.length };
      input.push(request);
      return { phase: 'ok', value: request.value };
    },
    system: { traits: { defaultNodes: 3 } },
  };
}

describe.each([{ workload: 'queue' }, { workload: 'counter', staleReads: 'allow' }] as const)(
  'a pipeline under the workload $workload',
  (workload) => {
    const options = { ...kills, ...workload, nemesis: 'kill:one', time: '20s', rate: 30 };

    it('gets no kill while it accepts updates and shows none', async () => {
      const { faults, execution, stats } = await runScript(createPipeline(12_000), options);
      const windows = listFaultWindows(execution.history);
      expect(windows.length).toBeGreaterThan(1);
      for (const [at, { beginNs }] of windows.slice(1).entries())
        expect(beginNs - windows[at]!.healNs!).toBeGreaterThan(12e9);
      expect(faults).toMatchObject([{ injected: windows.length, effective: windows.length }]);
      expect(stats.periods?.underFaults?.longestGap.durationMs).toBeGreaterThan(12_000);
    });

    it('is not affected by the kills of a schedule that come before it has recovered', async () => {
      const kill = { kind: 'kill', variant: 'one', draw: 0, durationMs: 500 };
      const { faults } = await runScript(createPipeline(5000), options, (plan) => ({
        ...plan,
        nemesisFile: 'faults.json',
        faults: [2000, 4000, 6000, 17_000].map((atMs) => ({ ...kill, atMs })),
      }));
      expect(faults).toMatchObject([{ injected: 4, effective: 2 }]);
    });

    it('has stalled if nothing comes out by the deadline', async () => {
      const { execution } = await runScript(createPipeline(40_000), options);
      expect(execution.stall).toContain('it accepted updates, but none of them became visible');
    });
  },
);

it.each([1, 2, 4])('the backlog of %i healthy queues postpones no fault', async (keys) => {
  const options = { ...kills, workload: 'queue', nemesis: 'kill:one', time: '90s', keys };
  const { execution, stats } = await runScript(createPipeline(0), options);
  expect(execution.mainEndNs).toBeLessThan(92e9);
  expect(stats.periods?.underFaults?.longestGap.durationMs).toBeLessThan(8000);
});
