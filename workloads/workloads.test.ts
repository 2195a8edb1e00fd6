import { describe, expect, it } from 'vitest';
import type { Op, OpEvent } from '../core/history/event.ts';
import type { OpGenerator } from '../core/workload/generator.ts';
import { historyOf } from '../core/history/history.ts';
import { rngOf } from '../core/math/rng.ts';
import type { WorkloadOptions } from '../core/workload/workload.ts';
import { none } from './generators/combinators.ts';
import { standardWorkloads as workloads } from './index.ts';

const options: WorkloadOptions = { keys: 3, opsPerKey: 20, readRatio: 0.4, concurrency: 4 };

/** The first operations, each completed immediately as by an empty store. */
function proposed(generator: OpGenerator, count: number, seed: number): Op[] {
  const rng = rngOf(seed);
  const ops: Op[] = [];
  let current = generator;
  while (ops.length < count) {
    const worker = ops.length % options.concurrency;
    const next = current.next({ timeNs: ops.length * 1e9, free: [worker], workers: 4, rng });
    if (next.kind !== 'op') break;
    ops.push(next.draw.op);
    current = next.then.update({ ...event(ops.length, 'ok', next.draw.op), process: worker });
  }
  return ops;
}

function event(index: number, phase: OpEvent['phase'], op: Op): OpEvent {
  return { index, timeNs: index, process: 0, phase, ...op };
}

describe.each(Object.values(workloads))('the workload $name', (workload) => {
  it('generates the same operations for the same seed, and others for another', () => {
    const ops = (seed: number): Op[] => proposed(workload.generator(options), 500, seed);
    expect(ops(1)).toEqual(ops(1));
    const isDrawn = new Set(ops(1).map((op) => JSON.stringify(op))).size > 1;
    if (isDrawn) expect(ops(1)).not.toEqual(ops(2));
  });

  it('generates exactly the operations that it declares', () => {
    const generator = workload.generator({ ...options, clientOperations: workload.operations });
    const names = new Set(proposed(generator, 500, 1).map(({ op }) => op));
    expect([...names].sort()).toEqual([...workload.operations].sort());
  });

  it('has a finite number of final operations', () => {
    const events = proposed(workload.generator(options), 100, 1).map((op, at) =>
      event(at, 'ok', op),
    );
    const final = workload.finalGenerator?.(options, historyOf(events)) ?? none;
    expect(proposed(final, 10_000, 1).length).toBeLessThan(10_000);
  });

  it('accepts the empty history', async () => {
    const verdict = await workload.checker(options).check(historyOf([]));
    expect(verdict.valid).not.toBe('invalid');
  });
});

describe('registers', () => {
  const ops = proposed(workloads.register!.generator(options), 2000, 7);
  const written = ops.flatMap(({ op, value }) => {
    if (op === 'write') return [value];
    return op === 'cas' ? [(value as readonly number[])[1]] : [];
  });

  it('are never written the same value twice', () => {
    expect(new Set(written).size).toBe(written.length);
  });

  it('are replaced after --ops-per-key operations, with --keys in use at a time', () => {
    const counts = new Map<unknown, number>();
    for (const { key } of ops) counts.set(key, (counts.get(key) ?? 0) + 1);
    expect(Math.max(...counts.values())).toBe(options.opsPerKey);
    const busy = [...counts.values()].filter((count) => count < options.opsPerKey);
    expect(busy.length).toBeLessThanOrEqual(options.keys);
  });

  it('are read again long after they were replaced, if values have sizes', () => {
    const generator = workloads.register!.generator({ ...options, valueSizes: [300] });
    const countOld = (all: readonly Op[]): number =>
      all.slice(1000).filter(({ key }) => Number(key) < 20).length;
    expect(countOld(proposed(generator, 2000, 7))).toBeGreaterThan(5);
    expect(countOld(ops)).toBe(0);
  });

  it('are compared against their last observed value', () => {
    const cas = ops
      .filter(({ op }) => op === 'cas')
      .map(({ value }) => value as readonly unknown[]);
    const fromSeen = cas.filter(([from]) => from !== null && written.includes(from as number));
    expect(fromSeen.length).toBeGreaterThan(cas.length / 2);
  });

  it.each([
    ['in flight', { phase: 'invoke' }, 0],
    ['timed out', { phase: 'info', reason: 'timeout' }, 0],
    ['acknowledged', { phase: 'ok' }, 1],
  ] as const)(
    'with an update that is %s at a fault are retired only if it is over',
    (_, last, key) => {
      const write = { op: 'write', key: 0, value: 1 };
      const events = [event(0, 'invoke', write), event(1, 'ok', write), event(2, 'invoke', write)];
      if (last.phase !== 'invoke') events.push({ ...event(3, last.phase, write), ...last });
      const start = workloads.rw!.generator({ ...options, keys: 1, readRatio: 0 });
      const generator = events.reduce((before, each) => before.update(each), start);
      const faults = { injected: 1, healed: 0 };
      const next = generator.next({ timeNs: 4, free: [0], workers: 4, rng: rngOf(1), faults });
      expect(next).toMatchObject({ draw: { op: { key } } });
    },
  );

  it('detect a stale read', async () => {
    const write = (value: number): Op => ({ op: 'write', key: 0, value });
    const stale = [write(1), write(2), { op: 'read', key: 0, value: 1 }].flatMap((op, at) => [
      event(2 * at, 'invoke', op.op === 'read' ? { ...op, value: null } : op),
      event(2 * at + 1, 'ok', op),
    ]);
    const verdict = await workloads.register!.checker(options).check(historyOf(stale));
    expect(verdict.valid).toBe('invalid');
  });
});
