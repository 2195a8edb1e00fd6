// cspell:ignore opne plaec regsiter
import { describe, expect, it } from 'vitest';
import { defineModel } from '../checkers/models/define-model.ts';
import type { Op } from '../core/history/event.ts';
import { historyOf } from '../core/history/history.ts';
import { rngOf } from '../core/math/rng.ts';
import type { WorkloadDefinition } from '../core/workload/workload.ts';
import { defineWorkload } from './define-workload.ts';
import { createCustomWorkload } from './custom-workload.ts';

const queue = defineModel<readonly number[]>({
  name: 'orders',
  operations: ['place', 'next', 'open'],
  init: [],
  step: (orders) => [orders],
});

const definition: WorkloadDefinition = {
  name: 'ordering',
  operations: {
    place: ({ fresh }) => fresh,
    next: ({ answers }) => answers.place ?? 0,
    open: null,
  },
  reads: ['open'],
  model: queue,
};

const options = { keys: 2, opsPerKey: 50, readRatio: 0.25, concurrency: 2 };

/** The first operations, each completed immediately with its argument plus 100. */
function proposed(seed: number, count = 400): Op[] {
  const rng = rngOf(seed);
  let generator = createCustomWorkload(definition).generator(options);
  return Array.from({ length: count }, (_, index) => {
    const next = generator.next({ timeNs: index, free: [0], workers: 2, rng });
    if (next.kind !== 'op') throw new Error('expected an operation');
    const { op } = next.draw;
    const answer = { index, timeNs: index, process: 0, phase: 'ok', ...op } as const;
    generator = next.then.update({ ...answer, value: Number(op.value) + 100 });
    return op;
  });
}

describe('a custom workload', () => {
  it('generates the same operations for the same seed, with the given read ratio', () => {
    expect(proposed(1)).toEqual(proposed(1));
    expect(proposed(1)).not.toEqual(proposed(2));
    const reads = proposed(1, 2000).filter(({ op }) => op === 'open').length;
    expect(reads / 2000).toBeCloseTo(options.readRatio, 1);
  });

  it('builds arguments from unused numbers and from results on the same key', () => {
    const ops = proposed(3);
    const placed = ops.filter(({ op }) => op === 'place').map(({ value }) => value);
    expect(new Set(placed).size).toBe(placed.length);
    for (const [at, { op, key, value }] of ops.entries()) {
      if (op !== 'next') continue;
      const last = ops.slice(0, at).findLast((each) => each.op === 'place' && each.key === key);
      expect(value).toBe(last === undefined ? 0 : Number(last.value) + 100);
    }
  });

  it('runs its read-only operations on every key at the end', () => {
    const events = [
      { index: 0, timeNs: 0, process: 0, phase: 'ok', op: 'place', key: 7, value: 1 },
    ];
    const reads = createCustomWorkload(definition).finalReads!(options, historyOf(events as never));
    expect(reads).toMatchObject([{ op: { op: 'open', key: 7 } }]);
  });

  it.each<[string, object]>([
    ['did you mean "reads"', { read: ['open'] }],
    [
      '`reads` to name operations of ordering (place, next, open), got "opne"; did you mean "open"',
      { reads: ['opne'] },
    ],
    ['to have a model or a checker', { model: undefined }],
    [
      'operations of the model orders (place, next, open), got "plaec"',
      { operations: { plaec: null }, reads: [] },
    ],
  ])('is rejected, expecting %s', (words, changes) => {
    expect(() => defineWorkload({ ...definition, ...changes })).toThrow(words);
  });

  it('is rejected if it names an unknown model or checker', () => {
    const [model, checker] = ['regsiter', 'set-ful'];
    expect(() => createCustomWorkload({ ...definition, model })).toThrow('expected a model');
    expect(() => createCustomWorkload({ ...definition, checker })).toThrow(
      'did you mean "set-full"',
    );
  });
});
