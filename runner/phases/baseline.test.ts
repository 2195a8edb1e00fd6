import { describe, expect, it } from 'vitest';
import type { Op } from '../../core/history/event.ts';
import type { Json } from '../../core/json.ts';
import {
  type Script,
  apply,
  rejected,
  runScript,
  createStore,
} from '../testing/scripted-cluster.ts';
import { classifyMessage } from '../../diagnosis/failure-kind.ts';
import { defaultEnvironment } from '../../worlds/simulator/environment.ts';

const unclear = { phase: 'fail', reason: 'unclear', error: 'no field "value"' } as const;
const brief = { nemesis: 'none', time: '1s' };

function withData(respond: (data: Map<unknown, Json>) => Script['respond']): Script {
  return { respond: respond(new Map<unknown, Json>()) };
}

describe('the baseline gives UNKNOWN and shows the exchange', () => {
  const separate = { n1: new Map(), n2: new Map(), n3: new Map() } as Record<
    string,
    Map<unknown, Json>
  >;
  it.each<[string, Script, RegExp]>([
    [
      'if the nodes never joined',
      { respond: (node, op) => apply(separate[node]!, op) },
      /do not form one cluster: .* \(n1: write 900 of key \d+ → 900; n2: read of key \d+ → null/,
    ],
    [
      'if only the last node never joined a primary that takes all writes',
      withData((data) => (node, op) => {
        if (node !== 'n1' && op.op === 'write') return rejected;
        return apply(node === 'n3' ? new Map<unknown, Json>() : data, op);
      }),
      /do not form one cluster: no read through n3 showed the write through n1/,
    ],
    [
      'if the service ignores the key',
      withData((data) => (_, op) => apply(data, { ...op, key: 0 })),
      /one key was observed under another key/,
    ],
    [
      'if no node accepts a write',
      withData((data) => (_, op) => (op.op === 'write' ? rejected : apply(data, op))),
      /no write succeeded on any node .*not the primary/,
    ],
    [
      'if no node serves a read',
      withData((data) => (_, op) => (op.op === 'read' ? rejected : apply(data, op))),
      /no read succeeded on any node .*not the primary/,
    ],
    [
      'if the client does not understand a response that has a value',
      withData(
        (data) => (_, op) => (op.op === 'read' && data.has(op.key) ? unclear : apply(data, op)),
      ),
      /read of a written key was not understood .*no field "value"/,
    ],
    [
      'if the client takes a rejection by a follower for a success',
      withData(
        (data) => (node, op) =>
          apply(node !== 'n1' && op.op === 'write' ? new Map<unknown, Json>() : data, op),
      ),
      /n2 acknowledged each write, but no read on any node showed one/,
    ],
    [
      'if an absent key reads as an empty string',
      withData(
        (data) => (_, op) =>
          op.op === 'read' && !data.has(op.key) ? { phase: 'ok', value: '' } : apply(data, op),
      ),
      /never written was read as ""/,
    ],
    [
      'if a number comes back as a string',
      withData((data) => (_, op) => apply(data, { ...op, value: JSON.stringify(op.value) })),
      /returned "(\d+)" instead of \1 /,
    ],
  ])('%s', async (_, script, reason) => {
    const run = await runScript(script, brief);
    expect(run.reason).toMatch(reason);
    expect([run.valid, run.operations]).toEqual(['unknown', []]);
  });

  it('if the client takes a failed comparison for a success', async () => {
    const run = await runScript(createStore(), { ...brief, workload: 'register' });
    expect([run.valid, run.reason]).toEqual([
      'unknown',
      expect.stringContaining('a cas that does not match'),
    ]);
  });
});

it('the failed baselines of a simulated program state their delays, and are of one kind', async () => {
  const slow = {
    ...defaultEnvironment,
    network: { ...defaultEnvironment.network, loss: 0.05, reordering: 0.1 },
    goroutines: { stallingLocks: 0.1, maxStallMs: 50 },
  };
  const reasons: string[] = [];
  for (const conditions of [defaultEnvironment, slow]) {
    const run = await runScript({ respond: () => rejected }, brief, (plan) => ({
      ...plan,
      hasOpaqueNodes: true,
      conditions,
    }));
    reasons.push(run.reason);
  }
  expect(reasons[1]).toContain(
    'delays up to 251 ms, 5.0 % loss, syncs up to 1 ms, stalls up to 50 ms',
  );
  expect([...new Set(reasons.map(classifyMessage))]).toEqual([
    expect.stringMatching(/timeouts must exceed .* the right request/),
  ]);
});

describe('the baseline passes', () => {
  it('if only a primary that is elected late serves clients', async () => {
    const script = withData(
      (data) =>
        (node, op, { nowMs }) =>
          node === 'n2' && nowMs > 20_000 ? apply(data, op) : rejected,
    );
    const run = await runScript(script, brief);
    expect(run.valid).toBe('valid');
  });

  it('with a warning if reads of absent keys are not understood', async () => {
    const script = withData(
      (data) => (_, op) => (op.op === 'read' && !data.has(op.key) ? unclear : apply(data, op)),
    );
    const { baseline } = (await runScript(script, brief)).execution;
    expect(baseline).toMatchObject({
      valid: 'valid',
      summary: expect.stringContaining('absent keys are not understood') as unknown,
    });
  });

  it('if replicas apply each write only with the next one', async () => {
    const log: Op[] = [];
    const respond: Script['respond'] = (node, op) => {
      if (op.op === 'write' && node !== 'n1') return rejected;
      if (op.op === 'write') log.push(op);
      const applied = node === 'n1' ? log : log.slice(0, -1);
      return { phase: 'ok', value: applied.findLast(({ key }) => key === op.key)?.value ?? null };
    };
    expect((await runScript({ respond }, brief)).execution.baseline?.valid).toBe('valid');
  });

  it('if replicas lag, so that the run reports their stale reads', async () => {
    const writes: { key: unknown; value: number; atMs: number }[] = [];
    const respond: Script['respond'] = (node, { op, key, value }, { nowMs }) => {
      if (op === 'write' && node !== 'n1') return rejected;
      if (op === 'write') writes.push({ key, value: Number(value), atMs: nowMs });
      const lagMs = node === 'n1' ? 0 : 5000;
      const last = writes.findLast((write) => write.key === key && write.atMs + lagMs <= nowMs);
      return { phase: 'ok', value: last?.value ?? null };
    };
    const run = await runScript({ respond }, brief);
    expect([run.execution.baseline?.valid, run.valid]).toEqual(['valid', 'invalid']);
  });
});

it.each([
  ['register', undefined, 'unknown'],
  ['register', 90_000, 'valid'],
  ['queue', undefined, 'unknown'],
  ['queue', 90_000, 'valid'],
])(
  'the baseline of %s, whose updates show only after a minute, with a startTimeoutMs of %s is %s',
  async (workload, startTimeoutMs, valid) => {
    const data = new Map<unknown, Json>();
    const queues = new Map<unknown, Json[]>();
    const respond: Script['respond'] = (_, op, { nowMs }) => {
      const queue = queues.get(op.key) ?? [];
      queues.set(op.key, queue);
      if (op.op === 'enqueue') return { phase: 'ok', value: queue.push(op.value) };
      if (op.value === null && nowMs < 60_000) return { phase: 'ok', value: null };
      if (op.op === 'dequeue') return { phase: 'ok', value: queue.shift() ?? null };
      return op.op === 'cas' ? rejected : apply(data, op);
    };
    const script: Script = {
      respond,
      operations: ['read', 'write', 'cas', 'enqueue', 'dequeue'],
      system: { traits: { defaultNodes: 3, needsBaseline: true, startTimeoutMs } },
    };
    const { execution } = await runScript(script, { ...brief, workload });
    expect(execution.baseline?.valid).toBe(valid);
  },
);
