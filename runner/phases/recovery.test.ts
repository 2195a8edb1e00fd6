import { describe, expect, it } from 'vitest';
import type { Outcome } from '../../core/history/event.ts';
import type { Json } from '../../core/json.ts';
import { createExplicitPlan } from '../schedule/explicit-plan.ts';
import {
  type Script,
  apply,
  rejected,
  runScript,
  createStore,
} from '../testing/scripted-cluster.ts';
import { getBundledParts } from '../../plan/registry/parts.ts';

const partition = { nemesis: 'partition', time: '6s', opsPerKey: 10 };

describe('after healing', () => {
  it.each([1, 3, 7])('%i clients read every written key on every node', async (concurrency) => {
    const run = await runScript(createStore(), { ...partition, concurrency });
    const written = new Set(
      run.operations.filter(({ op }) => op === 'write').map(({ key }) => key),
    );
    const reads = run.operations.filter(
      ({ stage, phase }) => stage === 'recovery' && phase === 'ok',
    );
    expect(written.size).toBeGreaterThan(20);
    for (const id of ['n1', 'n2', 'n3']) {
      expect(new Set(reads.filter(({ node }) => node === id).map(({ key }) => key))).toEqual(
        written,
      );
    }
    expect(run.execution.recovery?.details).toMatchObject({
      keys: written.size,
      readOn: ['n1', 'n2', 'n3'],
    });
  });

  it('a replica that lost one old key makes the run invalid', async () => {
    const data = new Map<unknown, Json>();
    const respond: Script['respond'] = (node, op, { heals }) =>
      apply(heals > 0 && node === 'n3' && op.key === 1 ? new Map<unknown, Json>() : data, op);
    expect((await runScript({ respond }, partition)).valid).toBe('invalid');
  });

  describe('a simulated node', () => {
    const simulate = (respond: Script['respond']) =>
      runScript({ respond }, partition, (plan) => ({ ...plan, hasOpaqueNodes: true }));
    const answerAt = (answeredBy: string, node: string, outcome: Outcome): Outcome =>
      node === answeredBy ? outcome : { ...outcome, raw: { request: '', answeredBy } };

    it('that redirects its clients gets only the first few reads', async () => {
      const data = new Map<unknown, Json>();
      const run = await simulate((node, op) => answerAt('n2', node, apply(data, op)));
      const counts = ['n1', 'n2', 'n3'].map(
        (id) =>
          run.operations.filter(
            ({ stage, phase, node }) => stage === 'recovery' && phase === 'ok' && node === id,
          ).length,
      );
      expect(run.valid, run.reason).toBe('valid');
      expect(counts[1]).toBeGreaterThan(20);
      expect(counts).toEqual([8, run.execution.recovery?.details?.keys, 8]);
    });

    it('that redirects is asked for the keys that its target refuses to other clients', async () => {
      const data = new Map<unknown, Json>();
      const run = await simulate((node, op, { heals }) =>
        heals > 0 && node === 'n2' && op.key === 1
          ? rejected
          : answerAt('n2', node, apply(data, op)),
      );
      expect(run.valid, run.reason).toBe('valid');
    });

    it.each([
      ['answers by itself', () => 'n3'],
      ['redirects to several nodes', (key: number) => (key === 1 ? 'n3' : `n${1 + (key % 2)}`)],
    ])('that %s is asked for an old key that it has lost', async (_, findResponder) => {
      const data = new Map<unknown, Json>();
      const { valid } = await simulate((node, op, { heals }) => {
        const isLost = heals > 0 && node === 'n3' && op.key === 1;
        const outcome = apply(isLost ? new Map<unknown, Json>() : data, op);
        return answerAt(node === 'n3' ? findResponder(Number(op.key)) : node, node, outcome);
      });
      expect(valid).toBe('invalid');
    });
  });

  it('nodes that each serve a part of the keys are valid', async () => {
    const data = new Map<unknown, Json>();
    const respond: Script['respond'] = (node, op) =>
      op.op === 'write' || node === `n${1 + (Number(op.key) % 3)}` ? apply(data, op) : rejected;
    const run = await runScript({ respond }, partition);
    expect(run.valid).toBe('valid');
    expect(run.execution.recovery?.details).toMatchObject({ partlyReadOn: ['n1', 'n2', 'n3'] });
  });

  it('a refused read is repeated although another node hangs until the deadline', async () => {
    const data = new Map<unknown, Json>();
    const busy = new Set(['n1', 'n2']);
    const respond: Script['respond'] = (node, op, { heals }) =>
      node === 'n3' || (heals > 0 && op.key === 1 && busy.delete(node))
        ? rejected
        : apply(data, op);
    const latencyMs = (node: string) => (node === 'n3' ? 11_000 : 20);
    const run = await runScript({ respond, latencyMs }, { ...partition, timeout: '20s' });
    expect(busy.size).toBe(0);
    expect(run.valid, run.reason).toBe('valid');
  });

  it('a store that concurrent reads overload is valid, because the long wait sends fewer', async () => {
    const data = new Map<unknown, Json>();
    let open = 0;
    let isOverloaded = false;
    const latencyMs = () => {
      isOverloaded = ++open > 3 || (open > 1 && isOverloaded);
      return 20;
    };
    const respond: Script['respond'] = (_, op, { heals }) => {
      open--;
      return heals > 0 && Number(op.key) < 5 && isOverloaded ? rejected : apply(data, op);
    };
    const system = { traits: { recoveryTimeoutMs: 120_000 } };
    const run = await runScript({ respond, latencyMs, system }, { ...partition, concurrency: 30 });
    expect(run.valid, run.reason).toBe('valid');
  });

  it('a key that no node returns makes the run unknown', async () => {
    const data = new Map<unknown, Json>();
    const respond: Script['respond'] = (_, op, { heals }) =>
      heals > 0 && op.key === 1 ? rejected : apply(data, op);
    const run = await runScript({ respond }, partition);
    expect([run.valid, run.reason]).toEqual([
      'unknown',
      expect.stringContaining('reads of key 1 '),
    ]);
  });

  it.each([false, true])(
    'a cluster that stays read-only is not valid (stores data: %s)',
    async (storesData) => {
      const data = new Map<unknown, Json>();
      const respond: Script['respond'] = (_, op, { heals, fullRestarts }) =>
        heals > 0 && fullRestarts === 0 && op.op === 'write' ? rejected : apply(data, op);
      const run = await runScript({ respond, storesData }, { time: '6s' });
      expect(run.valid).toBe('unknown');
      expect(run.reason).toMatch(
        /^no write succeeded within 30 s after all faults were healed .*not the primary/,
      );
    },
  );

  it.each([
    [20_000, 'valid', /linearizable/],
    [10_000, 'unknown', /^the recovery took at least 1\d\.\d s, .* allows 10 s .*slow machine/],
  ])(
    'two steps of 8 s share a declared limit of %i ms',
    async (recoveryTimeoutMs, valid, reason) => {
      const data = new Map<unknown, Json>();
      const script: Script = {
        inspect: (id, { nowMs }) => ({
          id,
          role: nowMs > 5000 && nowMs < 14_000 ? 'candidate' : 'equal',
          term: 0,
        }),
        respond: (_, op, { nowMs }) =>
          op.op === 'write' && nowMs > 4000 && nowMs < 22_000 ? rejected : apply(data, op),
        system: { traits: { recoveryTimeoutMs } },
      };
      const run = await runScript(script, { ...partition, nemesisInterval: '2s' });
      expect([run.valid, run.reason]).toEqual([valid, expect.stringMatching(reason)]);
    },
  );

  it('a cluster that needs 15 s to accept writes again is valid, also with one client', async () => {
    const data = new Map<unknown, Json>();
    const respond: Script['respond'] = (node, op, { heals, nowMs }) =>
      op.op === 'write' && heals > 0 && (nowMs < 21_000 || node !== 'n3')
        ? rejected
        : apply(data, op);
    const run = await runScript({ respond }, { ...partition, concurrency: 1 });
    expect(run.valid).toBe('valid');
    expect(
      run.operations.some(
        ({ stage, op, phase }) => stage === 'resume' && op === 'write' && phase === 'ok',
      ),
    ).toBe(true);
  });
});

describe('the restart of all nodes', () => {
  /** Saves its data every 500 ms, although it acknowledges writes at once. */
  function savesLate(): Script['respond'] {
    let data = new Map<unknown, Json>();
    let saved = { data: new Map(data), atMs: 0, fullRestarts: 0 };
    return (_, op, { nowMs, fullRestarts }) => {
      if (fullRestarts > saved.fullRestarts) data = new Map(saved.data);
      if (fullRestarts > saved.fullRestarts || nowMs > saved.atMs + 500) {
        saved = { data: new Map(data), atMs: nowMs, fullRestarts };
      }
      return apply(data, op);
    };
  }

  it("finds the loss of a user's program that wrote no file", async () => {
    const launch = { ...getBundledParts('rw', 'raft').system.launch, isUserProgram: true } as const;
    const script = { respond: savesLate(), storesData: false, system: { launch } };
    const run = await runScript(script, { time: '6s' });
    expect([run.valid, run.execution.facts.storesNoData]).toEqual(['invalid', true]);
  });

  it('finds writes that were acknowledged before they were saved, and so does a replay', async () => {
    const options = { time: '6s' };
    const run = await runScript({ respond: savesLate(), storesData: true }, options);
    expect(run.valid).toBe('invalid');
    const replay = await runScript(
      { respond: savesLate(), storesData: true },
      options,
      () => createExplicitPlan({ ...run.execution, plan: run.plan }).plan,
    );
    expect(replay.valid).toBe('invalid');
  });

  it('is followed by reads of every key before any write', async () => {
    const run = await runScript({ ...createStore(), storesData: true }, { time: '6s' });
    const restartIndex = run.faultEvents.at(-1)!.index;
    const after = run.operations.filter(
      ({ index, phase }) => index > restartIndex && phase === 'ok',
    );
    const readFirst = after.slice(
      0,
      after.findIndex(({ op }) => op === 'write'),
    );
    const written = run.operations.filter(
      ({ index, op }) => index < restartIndex && op === 'write',
    );
    expect(
      new Set(readFirst.map(({ key }) => key)).isSupersetOf(new Set(written.map(({ key }) => key))),
    ).toBe(true);
    expect([run.valid, run.execution.recovery?.details?.restarted]).toEqual(['valid', true]);
  });

  it.each<[string, Partial<Script>]>([
    ['the nodes of a bundled system store no data', { storesData: false }],
    ['the system opts out', { storesData: true, system: { traits: { fullRestart: false } } }],
  ])('is left out if %s', async (_, script) => {
    expect((await runScript({ respond: savesLate(), ...script }, { time: '6s' })).valid).toBe(
      'valid',
    );
  });
});
