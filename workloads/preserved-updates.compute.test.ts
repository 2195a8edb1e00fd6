import { describe, expect, it } from 'vitest';
import type { Outcome } from '../core/history/event.ts';
import type { Json } from '../core/json.ts';
import {
  type Script,
  apply,
  createStore,
  rejected,
  runScript,
} from '../runner/testing/scripted-cluster.ts';
import { findDecidingPart } from '../core/verdict/verdict.ts';

const timedOut: Outcome = { phase: 'info', reason: 'timeout', error: 'too late' };
const load = { time: '12s', rate: 40, opsPerKey: 10_000 };
const weak = { staleReads: 'allow', settle: '1s' } as const;

/** One early fault leaves the workload enough time to overwrite every key. */
function runWithFault(
  script: Script,
  kind: 'kill' | 'partition',
  options: Parameters<typeof runScript>[1],
) {
  const fault = {
    kind,
    variant: kind === 'kill' ? 'one' : 'isolate-one',
    nodes: ['n2'],
    atMs: 3000,
    durationMs: 3000,
    draw: 0,
  };
  return runScript(script, { ...load, nemesis: kind, ...options }, (plan) => ({
    ...plan,
    faults: [fault],
  }));
}

function dropWritesWhileIsolated(): Script {
  const data = new Map<unknown, Json>();
  return {
    respond(node, op, scene) {
      if (scene.isolatedMs(node) < 0) return apply(data, op);
      return op.op === 'read' ? rejected : { phase: 'ok', value: op.value };
    },
  };
}

/** It is down while n2 is isolated, and comes back without its last three writes. */
function dropEndOfLog(): Script {
  const log: (readonly [unknown, Json])[] = [];
  let isTruncated = false;
  return {
    respond(_, op, scene) {
      if (scene.isolatedMs('n2') >= 0) {
        if (!isTruncated) log.length -= 3;
        isTruncated = true;
        return rejected;
      }
      if (op.op === 'write') log.push([op.key, op.value]);
      return apply(new Map(log), op);
    },
  };
}

/** Every request times out while n2 is isolated. */
function createQueues({ isDurable }: { readonly isDurable: boolean }): Script {
  const queues = new Map<unknown, Json[]>();
  return {
    operations: ['enqueue', 'dequeue'],
    respond(_, { op, key, value }, scene) {
      const isDown = scene.isolatedMs('n2') >= 0;
      if (isDown && !isDurable) queues.clear();
      const queue = queues.get(key) ?? [];
      queues.set(key, queue);
      if (op === 'enqueue') queue.push(value);
      const result = op === 'enqueue' ? value : (queue.shift() ?? null);
      return isDown ? timedOut : { phase: 'ok', value: result };
    },
  };
}

/** Every other increment that n1 or n3 applies times out. `isLost` drops those of n2. */
function createCounters(isLost: (...request: Parameters<Script['respond']>) => boolean): Script {
  const sums = new Map<unknown, number>();
  let increments = 0;
  return {
    respond(node, op, scene) {
      const sum = sums.get(op.key) ?? 0;
      if (op.op === 'read') return { phase: 'ok', value: sum };
      if (node !== 'n2' || !isLost(node, op, scene)) sums.set(op.key, sum + 1);
      const isLate = node !== 'n2' && ++increments > 20 && increments % 2 === 0;
      return isLate ? timedOut : { phase: 'ok', value: sum + 1 };
    },
  };
}

describe.each([1, 2, 3])('with seed %i', (seed) => {
  it.each([
    ['keeps every write', 'valid', createStore],
    ['drops the writes of an isolated node', 'invalid', dropWritesWhileIsolated],
    ['drops its last writes before a fault', 'invalid', dropEndOfLog],
  ])('a store with stale reads that %s is %s', async (_, expected, create) => {
    const run = await runWithFault(create(), 'partition', { ...weak, seed });
    expect(run.valid, run.reason).toBe(expected);
  });

  it.each([
    [false, 'valid'],
    [true, 'invalid'],
  ])(
    'a convergent counter that drops increments (%s) among timeouts is %s',
    async (drops, expected) => {
      const script = createCounters((node, _, scene) => drops && scene.isolatedMs(node) >= 0);
      const run = await runWithFault(script, 'partition', {
        ...weak,
        seed,
        workload: 'counter',
        keys: 1,
      });
      expect(run.valid, run.reason).toBe(expected);
    },
  );

  it.each([
    [1, true, 'valid'],
    [1, false, 'invalid'],
    [2, true, 'valid'],
    [2, false, 'invalid'],
  ])('%i queues that survive an outage (%s) are %s', async (keys, isDurable, expected) => {
    const options = { workload: 'queue', settle: '1s', keys, seed };
    const run = await runWithFault(createQueues({ isDurable }), 'partition', options);
    expect(run.valid, run.reason).toBe(expected);
  });
});

it('a service without keys is sent no other key after a fault', async () => {
  const data = new Map<unknown, Json>();
  const respond: Script['respond'] = (_, op) => apply(data, { ...op, key: 0 });
  const run = await runWithFault({ respond, ignoresKeys: true }, 'kill', weak);
  expect(run.valid, run.reason).toBe('valid');
  expect(run.reason).toContain('no update made near a fault could be read back');
});

describe('a weaker guarantee', () => {
  it('is proposed for stale reads', async () => {
    const data = new Map<unknown, Json>();
    const respond: Script['respond'] = (node, op, scene) =>
      op.op === 'read' && scene.isolatedMs(node) >= 0
        ? { phase: 'ok', value: null }
        : apply(data, op);
    const run = await runWithFault({ respond }, 'partition', {});
    expect(findDecidingPart(run.verdict)?.details?.weakerGuarantee).toBe('--stale-reads allow');
  });

  let increments = 0;
  it.each([
    ['rw', dropWritesWhileIsolated()],
    ['queue', createQueues({ isDurable: false })],
    ['counter', createCounters(() => ++increments === 5)],
  ])('is not proposed if %s loses an update', async (workload, script) => {
    const run = await runWithFault(script, 'partition', { workload, keys: 1, settle: '1s' });
    expect(run.valid, run.reason).toBe('invalid');
    expect(findDecidingPart(run.verdict)?.details?.weakerGuarantee).toBeUndefined();
  });
});
