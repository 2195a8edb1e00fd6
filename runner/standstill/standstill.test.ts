import { describe, expect, it } from 'vitest';
import type { Json } from '../../core/json.ts';
import { type Script, apply, rejected, runScript } from '../testing/scripted-cluster.ts';

/** A store that serves this many requests. Until a restart, `fails` then decides which ones it refuses. */
function stopAfter(requests: number, fails: (op: string, nowMs: number) => boolean): Script {
  const data = new Map<unknown, Json>();
  let left = requests;
  let isRestarted = false;
  return {
    respond: (_, op, { nowMs }) =>
      --left < 0 && !isRestarted && fails(op.op, nowMs) ? rejected : apply(data, op),
    onKill: () => void (isRestarted = true),
  };
}

describe('a real cluster that stops serving without a fault', () => {
  it.each([
    {},
    { nemesis: 'kill' },
    { nemesis: 'none', time: '3s' },
    { nemesis: 'none', time: '60s' },
  ])('is unknown after 15 s and gets no fault, with %o', async (options) => {
    const run = await runScript(
      stopAfter(100, (op) => op === 'write'),
      options,
    );
    expect(run.valid).toBe('unknown');
    expect(run.reason).toMatch(
      /^the cluster stopped serving without a fault: .* no write succeeded for 1[56] s; .*not the primary/,
    );
    expect(run.faultEvents).toEqual([]);
    expect(run.findings![0]!.standstill).toMatchObject({
      successes: [{}, {}, { request: expect.stringMatching(/^write \d+ of key/) as string }],
      responses: [{ op: 'write', nodes: ['n1', 'n2', 'n3'], error: 'not the primary' }],
    });
  });

  it('is reported if only its baseline was served', async () => {
    const data = new Map<unknown, Json>();
    const respond: Script['respond'] = (_, op) =>
      op.op === 'write' && Number(op.key) < 1e9 ? rejected : apply(data, op);
    const { reason } = await runScript({ respond }, { nemesis: 'none', time: '3s' });
    expect(reason).toMatch(
      /^the cluster stopped serving without a fault: from 0\.\d s on, no write/,
    );
  });

  it('is invalid if its history has a violation', async () => {
    const script = stopAfter(100, () => true);
    let reads = 0;
    const respond: Script['respond'] = (node, op, scene) =>
      op.op === 'read' && Number(op.key) < 1e9 && ++reads === 10
        ? { phase: 'ok', value: -7 }
        : script.respond(node, op, scene);
    const run = await runScript({ respond }, { nemesis: 'kill', time: '30s' });
    expect([run.valid, run.reason]).toEqual([
      'invalid',
      expect.stringContaining('not linearizable'),
    ]);
  });

  it('is not blamed for the elements of a queue that it could not deliver', async () => {
    const queues = new Map<unknown, Json[]>();
    let left = 150;
    const respond: Script['respond'] = (_, { op, key, value }) => {
      if (--left < 0) return rejected;
      const queue = queues.get(key) ?? [];
      queues.set(key, queue);
      if (op !== 'enqueue') return { phase: 'ok', value: queue.shift() ?? null };
      queue.push(value);
      return { phase: 'ok', value };
    };
    const run = await runScript(
      { respond, operations: ['enqueue', 'dequeue'] },
      { workload: 'queue' },
    );
    expect([run.valid, run.reason]).toEqual([
      'unknown',
      expect.stringMatching(/^the cluster stopped serving/),
    ]);
  });

  it.each([
    [8000, {}],
    [25_000, { recoveryTimeoutMs: 40_000 }],
  ])('gets its faults if it serves again after %i ms, with %o', async (untilMs, traits) => {
    const script = stopAfter(100, (_, nowMs) => nowMs < untilMs);
    const run = await runScript(
      { ...script, system: { traits } },
      { nemesis: 'kill', time: '40s' },
    );
    expect(run.valid, run.reason).toBe('valid');
    expect(run.faultEvents[0]!.timeNs / 1e6).toBeGreaterThan(untilMs - 1000);
  });
});

it('followers that refuse every request are no standstill', async () => {
  const data = new Map<unknown, Json>();
  const respond: Script['respond'] = (node, op) => (node === 'n2' ? apply(data, op) : rejected);
  const run = await runScript({ respond }, { nemesis: 'none', time: '40s', rate: 2 });
  expect(run.valid, run.reason).toBe('valid');
});

describe('a node that times out on every request', () => {
  const timeout = { phase: 'info', reason: 'timeout', error: 'no answer' } as const;

  it('is reported if it has served, although the others serve on', async () => {
    const data = new Map<unknown, Json>();
    const respond: Script['respond'] = (node, op) =>
      node === 'n2' && data.has(0) ? timeout : apply(data, op);
    const run = await runScript({ respond }, { nemesis: 'none' });
    expect(run.reason).toMatch(
      /^a node stopped serving without a fault: .* n2 answered no request for 1[56] s/,
    );
    expect([run.valid, run.faultEvents]).toEqual(['unknown', []]);
  });

  it('is not reported if only the leader ever answers', async () => {
    const data = new Map<unknown, Json>();
    const respond: Script['respond'] = (node, op, { nowMs }) =>
      node === (nowMs < 5000 ? 'n1' : 'n2') ? apply(data, op) : timeout;
    const run = await runScript({ respond }, { nemesis: 'none', time: '40s' });
    expect(run.reason).not.toContain('without a fault');
    expect(run.execution.mainEndNs).toBeGreaterThanOrEqual(40e9);
  });
});
