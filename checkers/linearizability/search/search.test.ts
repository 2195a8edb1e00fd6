import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { tries } from '../../../core/testing/tries.ts';
import { historyOf } from '../../../core/history/history.ts';
import type { Model } from '../../models/model.ts';
import { createBundledModel } from '../../models/index.ts';
import { brief } from '../../testing/brief.ts';
import { generateHistory, generatorsByModel } from '../../testing/generators.ts';
import { type HistoryShape, randomHistory } from '../../testing/random-history.ts';
import { isLinearizable } from '../../testing/brute-force.ts';
import { type Operations, operationsFrom } from '../operations.ts';
import { partitionHistory } from '../partition.ts';
import { createSearch } from './search.ts';
import { createUniqueRegister } from '../monitors/unique-register.ts';

const shapes = fc.record({
  seed: fc.integer({ min: 0, max: 2 ** 31 }),
  operations: fc.integer({ min: 10, max: 60 }),
  clients: fc.integer({ min: 2, max: 6 }),
  crashes: fc.constantFrom(0, 0.1),
  mutations: fc.integer({ min: 0, max: 2 }),
});

function registerOperations(shape: HistoryShape): Operations {
  const model = createBundledModel('cas-register');
  const events = generateHistory('cas-register', shape);
  return partitionHistory(historyOf(events), model)[0]?.operations ?? operationsFrom([]);
}

describe('createSearch', () => {
  it('returns the same result with and without interruptions', async () => {
    const model = createBundledModel('cas-register');
    await fc.assert(
      fc.property(shapes, fc.integer({ min: 1, max: 50 }), (shape, piece) => {
        const operations = registerOperations({ ...shape, values: 3 });
        const whole = createSearch(model, operations);
        const pieces = createSearch(model, operations);
        const answer = whole.run(Infinity);
        let inPieces = pieces.run(piece);
        while (inPieces === null) inPieces = pieces.run(pieces.steps() + piece);
        expect(inPieces).toBe(answer);
        expect(pieces.stuck()).toBe(whole.stuck());
      }),
      { numRuns: tries(300) },
    );
  });

  it('lets an indeterminate write overwrite another one, although it does not change the state', () => {
    const model = createBundledModel('cas-register');
    const events = brief(`
      0 invoke write 1
      0 ok write 1
      1 invoke write 1
      2 invoke write 2
      3 invoke cas [1,3]
      3 ok cas [1,3]
      2 ok write 2
      4 invoke read
      4 ok read 3
    `);
    const [part] = partitionHistory(historyOf(events), model);
    expect(createSearch(model, part!.operations).run(Infinity)).toBe('valid');
  });

  it('names the operation that it could not linearize', () => {
    const model = createBundledModel('register');
    const events = brief(`
      0 invoke write 1
      0 ok write 1
      1 invoke read
      1 ok read 2
      2 invoke write 2
      2 ok write 2
    `);
    const search = createSearch(model, partitionHistory(historyOf(events), model)[0]!.operations);
    expect(search.run(Infinity)).toBe('invalid');
    expect(search.stuck()).toBe(1);
  });

  it('counts operations that end and begin at the same moment as overlapping', () => {
    const write = { process: 0, op: 'write', key: null, input: 1, output: 1, phase: 'ok' } as const;
    const read = {
      process: 1,
      op: 'read',
      key: null,
      input: null,
      output: null,
      phase: 'ok',
    } as const;
    const touching = [
      { operation: write, calledAt: 0, returnedAt: 5 },
      { operation: read, calledAt: 5, returnedAt: 9 },
    ];
    const apart = touching.map((each) => ({ ...each, calledAt: each.calledAt === 5 ? 6 : 0 }));
    const model = createBundledModel('register');
    for (const decide of [createSearch, createUniqueRegister]) {
      expect(decide(model, operationsFrom(touching))?.run(Infinity)).toBe('valid');
      expect(decide(model, operationsFrom(apart))?.run(Infinity)).toBe('invalid');
    }
  });

  it('follows all possible states of a nondeterministic model', () => {
    const events = (last: string) =>
      brief(`
        0 invoke write 1
        0 ok write 1
        0 invoke write 2
        0 ok write 2
        1 invoke read
        1 ok read 1
        1 invoke read
        1 ok read ${last}
      `);
    for (const [last, linearizable] of [
      ['1', true],
      ['2', false],
    ] as const) {
      const history = historyOf(events(last));
      const { operations } = partitionHistory(history, forgetful)[0]!;
      expect(createSearch(forgetful, operations).run(Infinity) === 'valid').toBe(linearizable);
      expect(isLinearizable(history, forgetful)).toBe(linearizable);
    }
  });

  it('agrees with exhaustive search on a nondeterministic model', async () => {
    await fc.assert(
      fc.property(shapes, (shape) => {
        const small = { ...shape, operations: shape.operations % 8, values: 2 };
        const history = historyOf(randomHistory(forgetful, generatorsByModel.register!, small));
        const answer = partitionHistory(history, forgetful).every(
          ({ operations }) => createSearch(forgetful, operations).run(Infinity) === 'valid',
        );
        expect(answer).toBe(isLinearizable(history, forgetful));
      }),
      { numRuns: tries(1000) },
    );
  });
});

/** A register that may lose a write. */
const forgetful: Model<number | null> = {
  name: 'forgetful',
  summary: 'a register that may lose a write',
  operations: ['read', 'write'],
  init: null,
  step: (state, { op, input, output, phase }) => {
    if (op === 'write') return [state, input as number];
    return phase !== 'ok' || output === state ? [state] : [];
  },
  stateKey: (state) => state ?? 'none',
  partition: () => null,
  describeOperation: ({ op }) => op,
  describeState: String,
};
