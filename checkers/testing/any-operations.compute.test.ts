// @module-tag gate
import { describe, expect, it } from 'vitest';
import { historyOf } from '../../core/history/history.ts';
import { isLinearizable } from './brute-force.ts';
import { defineModel } from '../models/define-model.ts';
import { createBundledModel } from '../models/index.ts';
import { createGenericGenerator } from './any-operations.ts';
import { randomHistory } from './random-history.ts';

const shape = { operations: 7, clients: 3, crashes: 0.1, values: 2 };

describe.each(['cas-register', 'mutex', 'fifo-queue', 'stack', 'counter', 'append-list', 'set'])(
  'the generic operation generator produces histories of %s',
  (name) => {
    const model = createBundledModel(name);
    const generator = createGenericGenerator(model);
    const histories = (mutations: number) =>
      Array.from({ length: 400 }, (_, seed) =>
        randomHistory(model, generator, { ...shape, seed, mutations }),
      );

    it('in which every operation sometimes succeeds', () => {
      const succeeded = new Set(
        histories(0).flatMap((events) =>
          events.flatMap(({ phase, op }) => (phase === 'ok' ? op : [])),
        ),
      );
      expect(succeeded).toEqual(new Set(model.operations));
    });

    it('that are linearizable until they are mutated', () => {
      const valid = (mutations: number): number =>
        histories(mutations).filter((events) => isLinearizable(historyOf(events), model)).length;
      expect(valid(0)).toBe(400);
      expect(valid(3)).toBeGreaterThan(40);
      expect(valid(3)).toBeLessThan(360);
    });
  },
);

it('and explains what to do if a model accepts none of its inputs', () => {
  const model = defineModel<number>({
    name: 'picky',
    operations: ['pick'],
    init: 0,
    step(state, { input }) {
      if (typeof input === 'string') return [state];
      throw new Error('expected a string');
    },
  }).create();
  expect(() =>
    randomHistory(model, createGenericGenerator(model), { ...shape, seed: 1, mutations: 0 }),
  ).toThrow('write a generator for it in checkers/testing/generators.ts');
});
