import { describe, expect, it } from 'vitest';
import { historyOf } from '../../../core/history/history.ts';
import { rngOf } from '../../../core/math/rng.ts';
import { tries } from '../../../core/testing/tries.ts';
import { createBundledModel } from '../../models/index.ts';
import { brief } from '../../testing/brief.ts';
import { coarsen } from '../../testing/compare-monitors.ts';
import type { OperationGenerator } from '../../testing/generated-operation.ts';
import { generateHistory, generatorsByModel } from '../../testing/generators.ts';
import { linearizable } from '../linearizable.ts';
import { cutAt } from '../minimize.ts';
import { type Partition, partitionHistory } from '../partition.ts';
import { createPorcupine } from '../porcupine/porcupine.ts';
import { findCounterContradiction } from './counter-contradiction.ts';
import { findUnexplainedValue } from './register-contradiction.ts';

const cases = tries(10_000);

function* generatePartitions(name: string, generator: OperationGenerator): Generator<Partition> {
  for (let seed = 0; seed < cases; seed++) {
    const rng = rngOf(seed, 'contradictions');
    const shape = {
      seed,
      operations: rng.int(5, 24),
      clients: rng.int(1, 3),
      crashes: rng.pick([0.2, 0.4]),
      mutations: rng.int(0, 12),
      values: rng.int(2, 3),
    };
    const history = historyOf(generateHistory(name, shape, generator));
    for (const part of partitionHistory(history, createBundledModel(name)))
      yield seed % 4 === 0 ? { ...part, operations: coarsen(part, rng.int(0, 1)) } : part;
  }
}

const read = (value: number): string => `0 invoke read null \n 0 ok read ${value}`;

describe('the count of changes', () => {
  const model = createBundledModel('cas-register');

  it('rejects only prefixes that Porcupine rejects', () => {
    const generator: OperationGenerator = (draw, rng) =>
      rng.float() < 0.5
        ? { op: 'read', value: null, answer: (state) => state as number, other: draw }
        : { ...generatorsByModel['cas-register']!(draw, rng), other: (right) => right };
    let shortages = 0;
    for (const part of generatePartitions('cas-register', generator)) {
      const found = findUnexplainedValue(model, part.operations);
      if (found === null) continue;
      if (found.shortage !== undefined) shortages++;
      expect(createPorcupine(model, cutAt(part, found.at).operations).run(Infinity)).toBe(
        'invalid',
      );
    }
    expect(shortages).toBeGreaterThan(cases / 200);
  });

  it('allows as many changes as there are updates, and explains one more', async () => {
    const writes = [7, 7, 7, 8, 8].map((value, at) => `${at + 1} invoke write ${value}`);
    const check = async (...values: number[]) =>
      await linearizable(model).check(
        historyOf(brief([...writes, ...values.map(read)].join('\n'))),
      );
    expect((await check(7, 8, 7, 8, 7)).valid).toBe('valid');
    const { summary, details } = await check(7, 8, 7, 8, 7, 8);
    expect(details?.algorithms).toEqual({ 'contradicted-register': 1 });
    expect(summary).toContain('3 of the changes to 8, starting at event 5, have only 2 updates');
  });

  it('does not count a change in between that has updates of its own', () => {
    const write = (value: number): string => `0 invoke write ${value} \n 0 ok write ${value}`;
    const lines = [
      '1 invoke write 8',
      write(7),
      read(8),
      write(7),
      write(8),
      write(8),
      read(8),
      write(7),
      read(8),
    ];
    const [part] = partitionHistory(historyOf(brief(lines.join('\n'))), model);
    const { shortage } = findUnexplainedValue(model, part!.operations)!;
    expect(shortage).toEqual({ since: 1, changes: 2, updates: 1 });
  });
});

describe('the bounds of a counter', () => {
  const model = createBundledModel('counter');

  it('reject only prefixes that Porcupine rejects', () => {
    const generator: OperationGenerator = (draw, rng) => {
      const operation = generatorsByModel.counter!(draw, rng);
      return operation.op === 'add-and-get' ? { ...operation, op: 'add' } : operation;
    };
    let rejected = 0;
    for (const part of generatePartitions('counter', generator)) {
      const culprit = findCounterContradiction(model, part.operations)?.stuck() ?? null;
      if (culprit === null) continue;
      rejected++;
      expect(createPorcupine(model, cutAt(part, culprit).operations).run(Infinity)).toBe('invalid');
    }
    expect(rejected).toBeGreaterThan(cases / 10);
  });

  it('do not apply to fractions, whose sum depends on the order', async () => {
    const amounts = [0.1, 0.2, 0.3];
    const events = ['invoke', 'ok'].flatMap((phase) =>
      amounts.map((amount, process) => `${process} ${phase} add ${amount}`),
    );
    const history = brief([...events, read(0.3 + 0.2 + 0.1)].join('\n'));
    expect((await linearizable(model).check(historyOf(history))).valid).toBe('valid');
  });
});
