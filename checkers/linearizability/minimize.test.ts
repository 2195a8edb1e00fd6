import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { tries } from '../../core/testing/tries.ts';
import type { EvidenceOperation } from '../../core/verdict/evidence.ts';
import { historyOf } from '../../core/history/history.ts';
import { createBundledModel } from '../models/index.ts';
import { generateHistory } from '../testing/generators.ts';
import { createDecider } from './algorithm.ts';
import { readKeyHistories } from './explain/key-history.ts';
import { buildCounterexample } from './counterexample.ts';
import { cutAt, minimize } from './minimize.ts';
import { sortByReturn } from './monitors/sweep.ts';
import { type Partition, filterPartition, partitionHistory } from './partition.ts';
import { findRemovableUnits } from './removable.ts';

const shapes = fc.record({
  seed: fc.integer({ min: 0, max: 2 ** 31 }),
  operations: fc.integer({ min: 4, max: 30 }),
  clients: fc.integer({ min: 1, max: 4 }),
  crashes: fc.constantFrom(0, 0.2),
  mutations: fc.integer({ min: 1, max: 3 }),
  values: fc.integer({ min: 0, max: 3 }),
});

describe.each(['cas-register', 'kv', 'fifo-queue', 'stack', 'priority-queue', 'set', 'counter'])(
  'a minimized history of a %s',
  (name) => {
    const model = createBundledModel(name);
    it('is still not linearizable, and its evidence is consistent', async () => {
      let failed = 0;
      await fc.assert(
        fc.property(shapes, (shape) => {
          const events = generateHistory(name, shape);
          for (const part of partitionHistory(historyOf(events), model)) {
            const decider = createDecider(model, part.operations, 'auto');
            if (decider.run(Infinity) === 'valid') continue;
            failed++;
            const small = minimize(model, part, decider.stuck());
            expect(createDecider(model, small.operations, 'search').run(Infinity)).toBe('invalid');
            const failure = buildCounterexample(model, part, {
              stuck: decider.stuck(),
              history: readKeyHistories(historyOf(events), model, [part])(part),
              onProblem: () => undefined,
            });
            const added = failure.operations.length - small.operations.length;
            expect(added === 0 || added === 1).toBe(true);
            const named = /, but (.+) by process (\d+) had /u.exec(failure.summary);
            const isNamed = ({ label, process }: EvidenceOperation): boolean =>
              label === named?.[1] && process === Number(named[2]);
            expect(named === null || failure.operations.some(isNamed)).toBe(true);
            expect(failure.stuck.length).toBeGreaterThan(0);
            const placed = failure.linearization.map(({ operation }) => operation);
            expect(new Set(placed).size).toBe(placed.length);
            expect(placed.some((place) => failure.stuck.includes(place))).toBe(false);
            const { fromNs, toNs } = failure.window;
            expect(fromNs).toBeLessThanOrEqual(toNs);
          }
        }),
        { numRuns: tries(500) },
      );
      expect(failed).toBeGreaterThan(tries(10));
    });

    it('has no earlier violation, and no read that can be removed', async () => {
      const isValid = ({ operations }: Partition): boolean =>
        createDecider(model, operations, 'porcupine').run(Infinity) === 'valid';
      await fc.assert(
        fc.property(shapes, (shape) => {
          const events = generateHistory(name, shape);
          for (const part of partitionHistory(historyOf(events), model)) {
            const decider = createDecider(model, part.operations, 'search');
            if (decider.run(Infinity) === 'valid') continue;
            const small = minimize(model, part, decider.stuck());
            for (const at of sortByReturn(small.operations).slice(0, -1)) {
              expect(isValid(cutAt(small, at))).toBe(true);
            }
            for (const at of small.operations.calls.keys()) {
              if (model.readOnly?.(small.operations.operation(at)) !== true) continue;
              expect(isValid(filterPartition(small, (each) => each !== at))).toBe(true);
            }
          }
        }),
        { numRuns: 200 },
      );
    });

    // Removing operations must not create a violation: the rest of a valid history is valid.
    it('is linearizable if the whole history is', async () => {
      await fc.assert(
        fc.property(shapes, fc.nat(), fc.nat(), (shape, pick, kind) => {
          const events = generateHistory(name, { ...shape, mutations: 0 });
          for (const part of partitionHistory(historyOf(events), model)) {
            if (part.operations.length === 0) continue;
            const removable = findRemovableUnits(model, part);
            const gone = new Set<number>();
            const chosen = pick % part.operations.length;
            const isRead = model.readOnly?.(part.operations.operation(chosen)) === true;
            if (kind % 2 === 0 && isRead) gone.add(chosen);
            const units = [pick, kind].map((each) => each % Math.max(1, removable.units));
            if (kind % 2 === 1) for (const at of removable.operationsOf(units)) gone.add(at);
            const left = filterPartition(part, (at) => !gone.has(at)).operations;
            expect(createDecider(model, left, 'search').run(Infinity)).toBe('valid');
          }
        }),
        { numRuns: tries(300) },
      );
    });
  },
);
