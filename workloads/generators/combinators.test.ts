import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Op } from '../../core/history/event.ts';
import type { GeneratorContext, OpGenerator } from '../../core/workload/generator.ts';
import { rngOf } from '../../core/math/rng.ts';
import { arrivals, endless, limit, mix, none, phases, sequence, timeLimit } from './combinators.ts';

const read = (key: number): Op => ({ op: 'read', key, value: null });

function contextAt(timeNs: number, seed = 1): GeneratorContext {
  return { timeNs, free: [0], workers: 1, rng: rngOf(seed) };
}

/** Takes up to `count` operations; with due times, when they are given. */
function drawn(generator: OpGenerator, count: number, context = contextAt(0)) {
  const found: { op: Op; dueNs?: number }[] = [];
  let current = generator;
  while (found.length < count) {
    const next = current.next(context);
    if (next.kind !== 'op') break;
    const { op, dueNs } = next.draw;
    found.push(dueNs === undefined ? { op } : { op, dueNs });
    current = next.then;
  }
  return found;
}

describe('combinators', () => {
  it('a limit lets exactly that many operations through', async () => {
    await fc.assert(
      fc.property(fc.nat(50), (count) => {
        const ops = drawn(
          limit(
            count,
            endless(() => read(1)),
          ),
          100,
        );
        expect(ops).toHaveLength(count);
      }),
    );
  });

  it('phases run one after another, each to its end', () => {
    const generator = phases([sequence([read(1), read(2)]), none, sequence([read(3)])]);
    expect(drawn(generator, 10).map(({ op }) => op.key)).toEqual([1, 2, 3]);
  });

  it('a mix uses up every part', async () => {
    await fc.assert(
      fc.property(fc.nat(), fc.array(fc.nat(5), { maxLength: 5 }), (seed, sizes) => {
        const parts = sizes.map((size, part) =>
          sequence(Array.from({ length: size }, () => read(part))),
        );
        const ops = drawn(mix(parts), 100, contextAt(0, seed));
        const counts = sizes.map((_, part) => ops.filter(({ op }) => op.key === part).length);
        expect(counts).toEqual(sizes);
      }),
    );
  });

  it('arrivals follow the rate with increasing due times, even if workers are busy', () => {
    const inner = endless(() => read(1));
    const generator = arrivals({ opsPerSecond: 1000, poisson: true, startNs: 0, inner });
    const context = contextAt(0, 7);
    const dues = drawn(generator, 5000, context).map(({ dueNs }) => dueNs ?? -1);
    expect(dues).toEqual([...dues].sort((a, b) => a - b));
    expect((dues.at(-1) ?? 0) / 1e9).toBeGreaterThan(4.7);
    expect((dues.at(-1) ?? 0) / 1e9).toBeLessThan(5.3);
  });

  it('arrivals keep the rate when the inner generator had to wait', () => {
    const waitOnce: OpGenerator = {
      next: () => ({ kind: 'pending', then: endless(() => read(1)) }),
      update: () => waitOnce,
    };
    const first = arrivals({ opsPerSecond: 10, poisson: false, startNs: 0, inner: waitOnce }).next(
      contextAt(0),
    );
    const then = first.kind === 'pending' ? first.then : none;
    expect(drawn(then, 3).map(({ dueNs }) => dueNs)).toEqual([0, 1e8, 2e8]);
  });

  it('a time limit drops operations due after it, and reports how long to wait', () => {
    const inner = endless(() => read(1));
    const due = timeLimit(1e9, arrivals({ opsPerSecond: 10, poisson: false, startNs: 0, inner }));
    expect(drawn(due, 100)).toHaveLength(10);
    expect(timeLimit(1e9, inner).next(contextAt(1e9)).kind).toBe('done');
  });
});
