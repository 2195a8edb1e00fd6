import { describe, expect, it } from 'vitest';
import type { Op, Outcome } from '../../core/history/event.ts';
import type { Json } from '../../core/json.ts';
import type { Workload } from '../../core/workload/workload.ts';
import { createCustomWorkload } from '../../workloads/custom-workload.ts';
import { createExplicitPlan } from '../schedule/explicit-plan.ts';
import { type Script, rejected, runScript } from '../testing/scripted-cluster.ts';
import { selectDistinctExchanges } from './smoke-test.ts';

const brief = { nemesis: 'none', time: '3s', opsPerKey: 10 };
const ok = (value: Json): Outcome => ({ phase: 'ok', value });

/** Serves lists, counters and queues on n3 only. `present` changes a result on its way to the client. */
function createStore(
  { ignoresKeys = false, present = (_: Op, result: Json): Json => result } = {},
  initial: readonly Json[] = [],
): Script {
  const lists = new Map<unknown, Json[]>();
  const execute = ({ op, value }: Op, list: Json[]): Json => {
    if (op === 'dequeue') return list.shift() ?? null;
    if (op === 'read' && list.length === 0) return null;
    // A counter is a list of ones.
    if (op === 'read') return list[0] === 1 ? list.length : [...list];
    list.push(value);
    return op === 'add-and-get' ? list.length : value;
  };
  return {
    operations: ['read', 'add', 'add-and-get', 'append', 'enqueue', 'dequeue'],
    ignoresKeys,
    respond(node, op) {
      if (node !== 'n3') return rejected;
      const key = ignoresKeys ? 0 : op.key;
      if (!lists.has(key)) lists.set(key, [...initial]);
      return ok(present(op, execute(op, lists.get(key)!)));
    },
  };
}

async function expectUnknown(
  script: Script,
  workload: string | Workload,
  message: string | RegExp,
) {
  const { valid, reason } = await (typeof workload === 'string'
    ? runScript(script, { ...brief, workload })
    : runScript({ ...script, workload }, brief));
  expect(reason).toMatch(message);
  expect(valid).toBe('unknown');
}

describe('a service without keys', () => {
  it.each(['counter', 'set', 'append', 'queue'])(
    'is valid with the workload %s',
    async (workload) => {
      const options = { ...brief, workload };
      const run = await runScript(createStore({ ignoresKeys: true }), options);
      expect(run.valid, run.reason).toBe('valid');
      expect(run.execution.baseline?.summary).toContain('the run uses one object');
      expect(new Set(run.operations.map(({ key }) => key))).toEqual(new Set([0]));
      const replay = await runScript(
        createStore({ ignoresKeys: true }),
        options,
        () => createExplicitPlan({ ...run.execution, plan: run.plan }).plan,
      );
      expect(replay.valid, replay.reason).toBe('valid');
    },
  );

  it('is invalid if its reads miss updates', async () => {
    const present = ({ op }: Op, result: Json): Json =>
      op === 'read' && Number(result) > 9 ? 9 : result;
    const script = createStore({ ignoresKeys: true, present });
    const run = await runScript(script, {
      ...brief,
      workload: 'counter',
      readRatio: 0.9,
      time: '9s',
    });
    expect(run.valid).toBe('invalid');
  });

  it('is not written to if it already has data', async () => {
    const script = createStore({ ignoresKeys: true }, [1, 1]);
    await expectUnknown(script, 'counter', /was read as 2 .*`setup`/);
  });
});

describe('the baseline of a queue', () => {
  it.each<[string, (element: Json) => Json, RegExp]>([
    ['a marker for an empty queue', (element) => element ?? -1, /returned -1 before any enqueue/],
    [
      'another type',
      (element) => element && JSON.stringify(element),
      /returned "734" instead of 734/,
    ],
    ['a field that is always null', () => null, /no dequeue returned an element/],
  ])('gives UNKNOWN if the client reads %s', async (_, change, message) => {
    const present = ({ op }: Op, result: Json): Json =>
      op === 'dequeue' ? change(result) : result;
    await expectUnknown(createStore({ present }), 'queue', message);
  });

  it('gives UNKNOWN if a client that is assumed to use keys does not', async () => {
    const script = { ...createStore({ ignoresKeys: true }), ignoresKeys: false };
    await expectUnknown(script, 'queue', '`hasKeys: false`');
  });

  it('leaves the loss of some elements to the run', async () => {
    const present = ({ op }: Op, result: Json): Json =>
      op === 'dequeue' && Number(result) % 2 === 0 ? null : result;
    const run = await runScript(createStore({ present }), {
      ...brief,
      workload: 'queue',
      settle: '1s',
    });
    expect([run.execution.baseline?.valid, run.valid]).toEqual(['valid', 'invalid']);
  });
});

describe('the baseline on several nodes', () => {
  /** Gives n1 its own store, and the other nodes a common one. */
  function split(create: () => Script): Script {
    const [own, common] = [create(), create()];
    return {
      ...common,
      respond: (node, ...rest) => (node === 'n1' ? own : common).respond('n3', ...rest),
    };
  }

  function createLock(): Script {
    const held = new Set<unknown>();
    return {
      operations: ['acquire', 'release'],
      respond(_, { op, key }) {
        if (op === 'release') return ok(held.delete(key));
        if (held.has(key)) return { phase: 'fail', reason: 'mismatch', error: 'held' };
        held.add(key);
        return ok(true);
      },
    };
  }

  it.each<[string, () => Script]>([
    ['counter', () => createStore({ ignoresKeys: true })],
    ['set', () => createStore({ ignoresKeys: true })],
    ['lock', createLock],
  ])('finds a node that has not joined, with the workload %s', async (workload, create) => {
    await expectUnknown(split(create), workload, /do not form one cluster.*n2.*n1/);
  });

  it('accepts nodes that share a lock', async () => {
    const { execution } = await runScript(createLock(), { ...brief, workload: 'lock' });
    expect(execution.baseline?.valid).toBe('valid');
  });

  it('accepts a queue on each node', async () => {
    const { valid, reason } = await runScript(split(createStore), { ...brief, workload: 'queue' });
    expect(valid, reason).toBe('valid');
  });

  it('finds a node that acknowledges enqueues and drops them', async () => {
    const store = createStore();
    const respond: Script['respond'] = (node, op, ...rest) =>
      node === 'n2' && op.op === 'enqueue' ? ok(null) : store.respond('n3', op, ...rest);
    await expectUnknown({ ...store, respond }, 'queue', 'n2 acknowledged each enqueue');
  });
});

describe('the baseline of a lock', () => {
  it.each<[string, readonly string[], readonly Json[], RegExp]>([
    ['a refusal is null', [], ['owner', null], /acquire of a held lock returned null/],
    ['the token is not a number', ['guarded-write'], [{ token: 1 }], /is not a fencing token/],
  ])('gives UNKNOWN if %s', async (_, more, results, message) => {
    let count = 0;
    const script: Script = {
      operations: ['acquire', 'release', ...more],
      respond: () => ok(results[count++] ?? null),
    };
    await expectUnknown(script, 'lock', message);
  });

  it('leaves a lock that is granted twice to the run', async () => {
    const script: Script = { operations: ['acquire', 'release'], respond: () => ok(true) };
    const run = await runScript(script, { ...brief, workload: 'lock' });
    expect([run.execution.baseline?.valid, run.valid]).toEqual(['valid', 'invalid']);
  });
});

describe('a custom workload', () => {
  const custom = createCustomWorkload({
    name: 'tags',
    operations: { append: ({ fresh }) => 10 + fresh, read: null },
    reads: ['read'],
    model: 'append-list',
  });
  const run = (script: Script) => runScript({ ...script, workload: custom }, brief);

  it.each([false, true])('has a baseline (without keys: %s)', async (ignoresKeys) => {
    const { valid, reason, execution } = await run(createStore({ ignoresKeys }));
    expect([valid, execution.baseline?.valid], reason).toEqual(['valid', 'valid']);
  });

  it('is UNKNOWN if a client that is assumed to use keys does not', async () => {
    const script: Script = { ...createStore({ ignoresKeys: true }), ignoresKeys: false };
    await expectUnknown(script, custom, '`hasKeys: false`');
  });

  it('is UNKNOWN if its model rejects the first results of the client', async () => {
    const present = ({ op }: Op, result: Json): Json =>
      op === 'read' && Array.isArray(result) ? result.map(String) : result;
    const script: Script = createStore({ present });
    await expectUnknown(script, custom, 'first results of a single client');
  });

  it('is UNKNOWN if no update succeeds', async () => {
    const script: Script = { respond: (_, { op }) => (op === 'read' ? ok([]) : rejected) };
    await expectUnknown(script, custom, /no append succeeded.*not the primary/);
  });
});

it("the leader's response is selected among many refusals that differ only in numbers", () => {
  const exchanges = ['400 term 7', '200 empty', '400 term 8', '503 term 8', '400 term 19'].map(
    (response, at) => ({
      node: `n${at + 1}` as const,
      op: { op: 'dequeue', key: 0, value: null },
      outcome: {
        phase: 'info',
        reason: 'unclear',
        error: '',
        raw: { request: '', response },
      } as const,
      isRival: false,
    }),
  );
  expect(selectDistinctExchanges(exchanges).map(({ node }) => node)).toEqual(['n2', 'n4', 'n5']);
});
