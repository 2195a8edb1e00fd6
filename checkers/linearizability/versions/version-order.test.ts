import { describe, expect, it } from 'vitest';
import { historyOf } from '../../../core/history/history.ts';
import { type Rng, rngOf } from '../../../core/math/rng.ts';
import { tries } from '../../../core/testing/tries.ts';
import { defineModel } from '../../models/define-model.ts';
import { createBundledModel } from '../../models/index.ts';
import type { Model, Versioning } from '../../models/model.ts';
import type { VersionHint } from '../../models/versioning.ts';
import { brief } from '../../testing/brief.ts';
import { isLinearizable } from '../../testing/brute-force.ts';
import { coarsen, moveOne } from '../../testing/compare-monitors.ts';
import type { OperationGenerator } from '../../testing/generated-operation.ts';
import { generateHistory } from '../../testing/generators.ts';
import { createEtcdOps, createVersionedRegisterOps } from '../../testing/versioned-operations.ts';
import { createDecider } from '../algorithm.ts';
import type { LinearizabilityEvidence } from '../evidence.ts';
import { linearizable } from '../linearizable.ts';
import { cutAt } from '../minimize.ts';
import type { Operations } from '../operations.ts';
import { type Partition, partitionHistory } from '../partition.ts';
import { createPorcupine } from '../porcupine/porcupine.ts';
import { GuidedSearch } from './guided-search.ts';
import { buildVersionTable, collectHints } from './table.ts';

const subjects: readonly (readonly [string, (rng: Rng) => OperationGenerator])[] = [
  [
    'versioned-register',
    (rng) =>
      createVersionedRegisterOps(
        rng.pick([0, 0.5, 1]),
        rng.pick([1, 3, 2 ** 51]),
        rng.pick([0, 0, 0, 0.15]),
      ),
  ],
  ['etcd', createEtcdOps],
];

describe.each(subjects)('the order of versions of %s', (name, createGenerator) => {
  const model = createBundledModel(name);
  const cases = tries(3000);

  /** Some have equal times, a moved operation, or pending operations with known results. */
  function* generatePartitions(
    count = cases,
  ): Generator<{ part: Partition; rng: Rng; label: string }> {
    for (let seed = 0; seed < count; seed++) {
      const rng = rngOf(seed, 'versions');
      const shape = {
        seed,
        operations: rng.int(3, 16),
        clients: rng.int(1, 5),
        crashes: rng.pick([0, 0.15, 0.4]),
        mutations: rng.int(0, 3),
        values: rng.pick([0, 0, 2, 3]),
      };
      const history = historyOf(generateHistory(name, shape, createGenerator(rng)));
      for (const part of partitionHistory(history, model, rng.pick(['drop', 'assert'] as const))) {
        const pick = rng.int(0, 100_000);
        const cut = cutAt(part, pick % part.operations.length).operations;
        const variants = [part.operations, coarsen(part, pick), moveOne(part, pick), cut];
        yield { part: { ...part, operations: rng.pick(variants) }, rng, label: `seed ${seed}` };
      }
    }
  }

  // The hints depend on `readOnly`, so the reference does without it.
  const plain = { ...model, readOnly: () => false };
  const runPorcupine = (operations: Operations) => createPorcupine(plain, operations).run(Infinity);

  it('agrees with Porcupine, and blames the end of an invalid prefix', () => {
    const decided = { valid: 0, invalid: 0 };
    for (const { part, label } of generatePartitions()) {
      const decider = createDecider(model, part.operations, 'auto');
      const result = decider.run(Infinity)!;
      expect(result, label).toBe(runPorcupine(part.operations));
      if (decider.name === 'version-order') decided[result]++;
      if (result === 'valid') continue;
      expect(runPorcupine(cutAt(part, decider.stuck()!).operations), label).toBe('invalid');
    }
    expect(decided.valid).toBeGreaterThan(cases * 0.3);
    expect(decided.invalid).toBeGreaterThan(cases * 0.1);
  });

  it('agrees with brute force', () => {
    for (let seed = 0; seed < cases / 2; seed++) {
      const rng = rngOf(seed, 'brute force');
      const shape = {
        seed,
        operations: 9,
        clients: 3,
        crashes: rng.pick([0.1, 0.5]),
        mutations: rng.int(0, 2),
        values: rng.pick([0, 2]),
      };
      const history = historyOf(generateHistory(name, shape, createGenerator(rng)));
      const results = partitionHistory(history, model, 'assert').map(({ operations }) =>
        createDecider(model, operations, 'auto').run(Infinity),
      );
      expect(!results.includes('invalid'), `seed ${seed}`).toBe(
        isLinearizable(history, model, 'assert'),
      );
    }
  });

  it('has two searches that are each sound alone', () => {
    for (const { part, label } of generatePartitions()) {
      const hints = collectHints(model, part.operations);
      if (hints === null) continue;
      const table = buildVersionTable(model, part.operations, hints);
      const isValid = runPorcupine(part.operations) === 'valid';
      if (isValid && table.maySkip) continue;
      const search = new GuidedSearch(model, table, isValid ? 'refute' : 'find');
      expect(search.run(Infinity), label).not.toBe(isValid ? 'exhausted' : 'found');
    }
  });

  it('agrees with Porcupine if the hints are wrong', () => {
    const algorithms = new Set<string>();
    for (const { part, rng, label } of generatePartitions()) {
      const versioning = corrupt(model.versioning!, rng);
      const decider = createDecider({ ...model, versioning }, part.operations, 'auto');
      const result = decider.run(Infinity);
      expect(result, label).toBe(runPorcupine(part.operations));
      algorithms.add(`${result} by ${decider.name}`);
    }
    expect([...algorithms].sort()).toEqual([
      'invalid by search',
      'valid by search',
      'valid by version-order',
    ]);
  });

  it('has the same result and steps if it is paused after every step', () => {
    for (const { part, label } of generatePartitions(100)) {
      const whole = createDecider(model, part.operations, 'auto');
      const paused = createDecider(model, part.operations, 'auto');
      let result = paused.run(0);
      while (result === null) result = paused.run(paused.steps() + 1);
      expect([result, paused.steps()], label).toEqual([whole.run(Infinity), whole.steps()]);
    }
  });
});

/** Replaces a few or all of the hints with arbitrary ones. */
function corrupt(versioning: Versioning, rng: Rng): Versioning {
  const errorRate = rng.pick([0.1, 0.5, 1]);
  const drawVersion = () => rng.pick([0, 1, 2, 3, 4, 5, -1, 2.5, NaN, Infinity]);
  const drawHint = (): VersionHint =>
    rng.pick<VersionHint>([
      { version: drawVersion() },
      { version: undefined },
      { isUpdate: rng.float() < 0.5 },
      { writes: [{ value: rng.int(1, 3) }] },
      { reads: [{ value: rng.int(1, 3), version: drawVersion() }] },
    ]);
  const { specialize: _specialize, ...hooks } = versioning;
  return {
    ...hooks,
    isGuaranteed: false,
    ofState: rng.float() < 0.2 ? drawVersion : (state) => versioning.ofState(state),
    ofOperation: (operation) => ({
      ...versioning.ofOperation(operation),
      ...(rng.float() < errorRate && drawHint()),
    }),
  };
}

describe('a versioned register with 50 clients and many timeouts', () => {
  const bundled = createBundledModel('versioned-register');
  const budget = { maxSteps: 20_000 };
  const generate = (values: number, acknowledged = 0, maxStep = 1) =>
    generateHistory(
      'versioned-register',
      { seed: 3, operations: 2000, clients: 50, crashes: 0.2, mutations: 0, values },
      createVersionedRegisterOps(acknowledged, maxStep),
    );
  const check = async (model: Model, events: ReturnType<typeof generate>) => {
    const context = { ...budget, linearization: 'all' } as const;
    const { valid, details } = await linearizable(model).check(historyOf(events), context);
    return { valid, ...(details as unknown as LinearizabilityEvidence) };
  };

  it.each([
    ['unique values', 0, 0, 1],
    ['repeated values', 5, 0, 1],
    ['writes that return no version', 0, 1, 1],
    ['versions that skip', 0, 0, 9],
    ['versions that skip, which only reads return', 0, 1, 9],
    ['versions of 64 bits', 0, 0.5, 2 ** 51],
  ])('is ordered in ten steps per operation: %s', async (_title, values, acknowledged, maxStep) => {
    const { valid, linearization } = await check(bundled, generate(values, acknowledged, maxStep));
    expect(valid).toBe('valid');
    expect(linearization?.[0]?.order?.length).toBeGreaterThan(1000);
  });

  it('is decided under a custom model only if that gives hints', async () => {
    const { versioning: guaranteed, origin: _origin, ...definition } = bundled;
    const { specialize: _specialize, ...hooks } = guaranteed!;
    const versioning = { ...hooks, isGuaranteed: false };
    const events = generate(0);
    expect((await check(defineModel(definition).create(), events)).valid).toBe('unknown');
    const hinted = defineModel({ ...definition, versioning }).create();
    expect((await check(hinted, events)).valid).toBe('valid');
  });

  it('names a stale read, and shows an order of the operations before it', async () => {
    const events = generate(0);
    const reads = events.filter(({ op, phase }) => op === 'read' && phase === 'ok');
    const stale = { ...reads[500]!, value: reads[300]!.value };
    const { failures, problems } = await check(bundled, events.with(stale.index, stale));
    const { operations, stuck, linearization, summary } = failures[0]!;
    expect(summary).toMatch(/^stale read/);
    expect(stuck.map((at) => operations[at]?.process)).toEqual([stale.process]);
    expect(linearization.length).toBeGreaterThan(10);
    expect(problems).toBeUndefined();
  });
});

it.each([
  [
    '0 invoke write 5 \n 1 invoke write 6 \n 0 ok write {"version":1} \n 1 ok write {"version":1}',
    'write 5 → version 1 by process 0 also created version 1',
  ],
  [
    '0 invoke write 5 \n 0 ok write {"version":1} \n 1 invoke read null \n 1 ok read {"value":6,"version":1}',
    'write 5 → version 1 by process 0 disagrees about the value at version 1',
  ],
  [
    '0 invoke write 5 \n 1 invoke read null \n 1 ok read {"value":6,"version":9000000000000}',
    'no available update can have created version 9000000000000',
  ],
  [
    '0 invoke cas [0,5] \n 1 invoke cas [0,6] \n 0 ok cas {"version":4} \n 1 ok cas {"version":9}',
    'cas 5 at version 0 → version 4 by process 0 shows that another update followed version 0',
  ],
])('explains the conflict in %j', async (text, reason) => {
  const checker = linearizable(createBundledModel('versioned-register'));
  expect((await checker.check(historyOf(brief(text)))).summary).toContain(`, but ${reason}`);
});
