import { describe, expect, it } from 'vitest';
import type { Checker } from '../../core/verdict/checker.ts';
import type { Op, Outcome } from '../../core/history/event.ts';
import { operationsOf } from '../../core/history/history.ts';
import type { Json } from '../../core/json.ts';
import { createCustomWorkload } from '../../workloads/custom-workload.ts';
import { type Script, apply, runScript } from '../testing/scripted-cluster.ts';
import { findDecidingPart } from '../../core/verdict/verdict.ts';

const quiet = { nemesis: 'none', time: '2s' };
const weak = { ...quiet, staleReads: 'allow' } as const;

const ok = (value: Json): Outcome => ({ phase: 'ok', value });

/** Every node applies its own updates at once, and those of other nodes after `lagMs`. */
function replicate(
  fold: (updates: readonly Op[]) => Json,
  lagMs: (node: string) => number,
): Script {
  const log: { readonly op: Op; readonly origin: string; readonly atMs: number }[] = [];
  return {
    system: { traits: { defaultNodes: 3 } },
    respond(node, op, { nowMs }) {
      if (op.op !== 'read') log.push({ op, origin: node, atMs: nowMs });
      const known = log
        .filter(({ origin, atMs }) => origin === node || atMs + lagMs(node) <= nowMs)
        .flatMap((update) => (update.op.key === op.key ? update.op : []));
      return ok(op.op === 'read' || op.op === 'add-and-get' ? fold(known) : op.value);
    },
  };
}

const folds: Readonly<Record<string, (updates: readonly Op[]) => Json>> = {
  rw: (updates) => updates.at(-1)?.value ?? null,
  set: (updates) => updates.map(({ value }) => value),
  counter: (updates) => updates.length,
};

describe.each(Object.entries(folds))('the workload %s', (workload, fold) => {
  const run = (lagMs: (node: string) => number, options: object) =>
    runScript(replicate(fold, lagMs), { workload, ...options });

  it('does not wait for replicas that agree', async () => {
    const { valid, reason, operations } = await run(() => 0, weak);
    expect([valid, reason]).toEqual(['valid', expect.stringContaining('converged at once')]);
    expect(operations.at(-1)!.timeNs).toBeLessThan(3e9);
  });

  it('measures how long one replica lags', async () => {
    const { valid, reason, execution } = await run((node) => (node === 'n2' ? 70_000 : 0), weak);
    expect([valid, reason]).toEqual(['valid', expect.stringMatching(/converged \d\d\.\d s after/)]);
    expect(execution.settling!.afterMs).toBeGreaterThan(69_000);
    expect(execution.settling!.afterMs).toBeLessThan(73_000);
  });

  it.each(['n1', 'n2', 'n3'])('is invalid if %s still lags at the deadline', async (lagging) => {
    const lagMs = (node: string): number => (node === lagging ? Infinity : 0);
    const { valid, reason, execution } = await run(lagMs, { ...weak, settle: '3s' });
    expect([valid, reason]).toEqual([
      'invalid',
      expect.stringContaining('still so at the deadline (--settle)'),
    ]);
    expect(execution.settling!.afterMs).toBeCloseTo(3000, -2);
  });

  it('suggests no longer deadline if the guarantee is not eventual', async () => {
    const { valid, reason } = await run((node) => (node === 'n2' ? Infinity : 0), {
      ...weak,
      staleReads: 'forbid',
      settle: '3s',
    });
    expect([valid, reason]).toEqual(['invalid', expect.not.stringContaining('--settle')]);
  });

  it.each([
    ['is stuck until then', 'invalid', 0, Infinity],
    ['only lags', 'valid', 1, 2000],
  ])('checks before the restart of all nodes whether one %s', async (_, valid, restarts, lagMs) => {
    let fullRestarts = 0;
    const lagging = replicate(fold, (node) => (node === 'n2' && fullRestarts === 0 ? lagMs : 0));
    const respond: Script['respond'] = (node, op, scene) => {
      ({ fullRestarts } = scene);
      return lagging.respond(node, op, scene);
    };
    const result = await runScript(
      { ...lagging, respond, storesData: true },
      { workload, time: '2s', staleReads: 'allow', settle: '5s' },
    );
    expect([result.valid, fullRestarts], result.reason).toEqual([valid, restarts]);
  });

  it('does not propose stale reads if a replica never catches up', async () => {
    const { valid, verdict } = await run((node) => (node === 'n2' ? Infinity : 0), quiet);
    expect([valid, findDecidingPart(verdict)?.details?.weakerGuarantee]).toEqual([
      'invalid',
      undefined,
    ]);
  });

  it('names the option that allows stale reads', async () => {
    const { verdict } = await run(() => 300, quiet);
    expect(findDecidingPart(verdict)?.details?.weakerGuarantee).toBe('--stale-reads allow');
  });
});

it('reports the wait before the restart of all nodes if that was the longer one', async () => {
  const script = replicate(folds.set!, () => 0);
  const respond: Script['respond'] = (node, op, scene) => {
    const outcome = script.respond(node, op, scene);
    return op.op === 'read' && scene.nowMs < 50_000 ? ok([]) : outcome;
  };
  const options = { workload: 'set', time: '6s', staleReads: 'allow' } as const;
  const { execution } = await runScript({ ...script, respond, storesData: true }, options);
  expect(execution.recovery?.details?.restarted).toBe(true);
  expect(execution.settling?.afterMs).toBeGreaterThan(30_000);
});

describe('a custom checker', () => {
  const checker: Checker = {
    name: 'all-counted',
    summary: 'the final reads count every visit',
    check(history) {
      const results = operationsOf(history).flatMap(({ complete }) => complete ?? []);
      const isCounted = results
        .filter(({ stage }) => stage === 'recovery')
        .every(
          ({ key, value }) =>
            value === results.filter((each) => each.op === 'visit' && each.key === key).length,
        );
      return { checker: 'all-counted', valid: isCounted ? 'valid' : 'invalid', summary: 'counted' };
    },
  };
  const operations = { visit: 1, read: null };
  const workload = createCustomWorkload({ name: 'visits', operations, reads: ['read'], checker });
  const createScript = (): Script => ({
    ...replicate(folds.counter!, () => 20_000),
    operations: Object.keys(operations),
    workload,
  });

  it.each([
    [undefined, 'valid'],
    ['5s', 'invalid'],
  ])('with the deadline %s finds replicas that lag by 20 s %s', async (settle, expected) => {
    expect((await runScript(createScript(), { ...quiet, settle })).valid).toBe(expected);
  });

  it('does not make a run invalid if the wait is interrupted', async () => {
    const script = createScript();
    const interrupt = new AbortController();
    const respond: Script['respond'] = (node, op, scene) => {
      if (scene.nowMs > 8000) interrupt.abort();
      return script.respond(node, op, scene);
    };
    const { valid, reason } = await runScript(
      { ...script, respond, signal: interrupt.signal },
      quiet,
    );
    expect([valid, reason]).toEqual(['unknown', expect.stringContaining('was interrupted')]);
  });
});

describe('a queue', () => {
  /** `delaysMs` has the delay of each delivery of an element. */
  function createQueue(delaysMs: (element: number) => readonly number[]): Script {
    const waiting: { readonly op: Op; readonly dueMs: number }[] = [];
    return {
      operations: ['enqueue', 'dequeue'],
      respond(_, op, { nowMs }) {
        if (op.op === 'enqueue') {
          for (const ms of delaysMs(Number(op.value))) waiting.push({ op, dueMs: nowMs + ms });
          return ok(op.value);
        }
        const at = waiting.findIndex((each) => each.op.key === op.key && each.dueMs <= nowMs);
        return ok(at < 0 ? null : waiting.splice(at, 1)[0]!.op.value);
      },
    };
  }

  it.each<[string, readonly number[], string | undefined, string, string, string]>([
    ['on time', [0], undefined, 'valid', 'converged', 'at-least-once delivery'],
    ['late', [65_000], 'exactly-once', 'valid', 'converged', 'converged 6'],
    ['twice', [0, 0], undefined, 'valid', 'converged', '1 duplicated'],
    ['twice', [0, 0], 'exactly-once', 'invalid', 'abandoned', '--delivery at-least-once'],
    ['never', [], undefined, 'invalid', 'timed-out', '); still so at the deadline'],
  ])('that delivers an element %s (%j, %s) is %s', async (_, delays, delivery, ...expected) => {
    const script = createQueue((element) => (element === 7 ? delays : [0]));
    const run = await runScript(script, { ...quiet, workload: 'queue', delivery });
    const [valid, outcome, words] = expected;
    expect([run.valid, run.execution.settling?.outcome]).toEqual([valid, outcome]);
    expect([run.reason, findDecidingPart(run.verdict)?.details?.weakerGuarantee]).toContainEqual(
      expect.stringContaining(words),
    );
  });

  it.each<[string, number, readonly number[], string, string]>([
    ['soon after is excused', 1000, [], 'valid', 'converged'],
    ['long after is not excused', 8000, [], 'unknown', 'timed-out'],
    ['long after is waited for', 8000, [30_000], 'valid', 'converged'],
  ])(
    'with an indeterminate dequeue: a missing element from %s',
    async (_, gapMs, delays, ...expected) => {
      let [timeoutMs, missing]: (number | undefined)[] = [];
      const script = createQueue((element) => (element === missing ? delays : [0]));
      const respond: Script['respond'] = (node, op, scene) => {
        if (op.op === 'dequeue' && scene.nowMs > 500 && timeoutMs === undefined) {
          timeoutMs = scene.nowMs;
          return { phase: 'info', reason: 'timeout', error: 'no reply' };
        }
        if (op.op === 'enqueue' && scene.nowMs > (timeoutMs ?? Infinity) + gapMs)
          missing ??= Number(op.value);
        return script.respond(node, op, scene);
      };
      const options = { ...quiet, time: '10s', workload: 'queue', keys: 1 };
      const run = await runScript({ ...script, respond }, options);
      expect([run.valid, run.execution.settling?.outcome], run.reason).toEqual(expected);
      expect(run.reason.includes('took the 1 missing')).toBe(gapMs < 5000);
    },
  );

  it('that delivers at most once may lose elements, and is not waited for', async () => {
    const script = createQueue((element) => (element === 7 ? [] : [0]));
    const run = await runScript(script, { ...quiet, workload: 'queue', delivery: 'at-most-once' });
    expect([run.valid, run.execution.settling]).toEqual(['valid', undefined]);
    expect(run.reason).toContain('1 elements were lost');
  });
});

it.each([
  [3, '--stale-reads allow'],
  [1, undefined],
])(
  'a missed write that is then overwritten, on %i nodes, gets the advice %s',
  async (nodes, advice) => {
    const data = new Map<unknown, Json>();
    const respond: Script['respond'] = (_, op, { nowMs }) =>
      op.op === 'write' && nowMs > 1500 && nowMs < 1900
        ? { phase: 'ok', value: op.value }
        : apply(data, op);
    const options = { nemesis: 'none', time: '3s', keys: 1, opsPerKey: 10_000 };
    const { verdict } = await runScript({ respond }, options, (plan) => ({ ...plan, nodes }));
    expect([verdict.valid, findDecidingPart(verdict)?.details?.weakerGuarantee]).toEqual([
      'invalid',
      advice,
    ]);
  },
);
