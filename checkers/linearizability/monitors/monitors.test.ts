import { describe, expect, it } from 'vitest';
import { tries } from '../../../core/testing/tries.ts';
import type { Json } from '../../../core/json.ts';
import {
  type MonitorResult,
  type MonitorCase,
  coarsen,
  compareWithExhaustive,
  compareWithSearch,
  moveOne,
} from '../../testing/compare-monitors.ts';
import type { OperationGenerator } from '../../testing/generated-operation.ts';
import { historyOf } from '../../../core/history/history.ts';
import { createBundledModel } from '../../models/index.ts';
import { brief } from '../../testing/brief.ts';
import { linearizable } from '../linearizable.ts';
import { cutAt } from '../minimize.ts';
import { findRegisterContradiction } from './register-contradiction.ts';
import { createMutexMonitor } from './mutex.ts';
import { createSetElement } from './set-element.ts';
import { createUniquePriorityQueue } from './unique-priority-queue.ts';
import { createUniqueQueue } from './unique-queue.ts';
import { createUniqueRegister } from './unique-register.ts';
import { createUniqueStack } from './unique-stack.ts';
import { createUnitCounter } from './unit-counter.ts';

// Few values are written twice: the monitors leave such histories to the search.
const mostlyUnique = [0, 0, 0, 0, 5];

const unitCounterOps: OperationGenerator = (_draw, rng) => {
  const sum = (state: unknown): Json => state as Json;
  const other = (right: Json): Json => (right as number) + rng.int(-2, 2);
  if (rng.float() < 0.5) return { op: 'read', value: null, answer: sum, other };
  // Sometimes an amount that the monitor does not accept.
  const value = rng.float() < 0.9 ? 1 : rng.int(-1, 2);
  return { op: 'add', value, answer: () => value, other: () => value };
};

const all: readonly MonitorCase[] = [
  { model: 'cas-register', monitor: createUniqueRegister, values: mostlyUnique },
  { model: 'fifo-queue', monitor: createUniqueQueue, values: mostlyUnique },
  { model: 'stack', monitor: createUniqueStack, values: mostlyUnique },
  { model: 'priority-queue', monitor: createUniquePriorityQueue, values: mostlyUnique },
  { model: 'set', monitor: createSetElement, values: [1, 1, 2] },
  { model: 'mutex', monitor: createMutexMonitor, values: [0] },
  { model: 'counter', monitor: createUnitCounter, values: [0], generator: unitCounterOps },
];

/** The comparison proves little if one of the verdicts is rare. */
function expectBoth({ valid, invalid }: Record<MonitorResult, number>): void {
  expect(valid).toBeGreaterThan((valid + invalid) / 50);
  expect(invalid).toBeGreaterThan((valid + invalid) / 50);
}

describe.each(all)('the monitor of $model', (tried) => {
  it('agrees with exhaustive search on small histories', async () => {
    expectBoth(await compareWithExhaustive(tried, tries(10_000)));
  });

  it('agrees with the general search on longer histories', async () => {
    const change = ({ operations }: Parameters<typeof cutAt>[0]) => operations;
    expectBoth(await compareWithSearch(tried, { operations: 16, numRuns: tries(3000), change }));
  });

  it('agrees with the general search if events have equal times', async () => {
    expectBoth(
      await compareWithSearch(tried, { operations: 12, numRuns: tries(3000), change: coarsen }),
    );
  });

  it('agrees with the general search on prefixes, in which operations of known result may not have happened', async () => {
    const seen = await compareWithSearch(tried, {
      operations: 16,
      numRuns: tries(3000),
      change: (part, pick) => cutAt(part, pick % part.operations.length).operations,
    });
    expectBoth(seen);
  });

  it('agrees with the general search after an operation was moved', async () => {
    expectBoth(
      await compareWithSearch(tried, { operations: 12, numRuns: tries(3000), change: moveOne }),
    );
  });
});

describe('the monitor of registers in which values repeat', () => {
  const tried: MonitorCase = {
    model: 'cas-register',
    monitor: findRegisterContradiction,
    values: [2, 3, 5],
  };

  it('reports only violations that exhaustive search confirms', async () => {
    const { declined, invalid } = await compareWithExhaustive(tried, tries(10_000));
    expect(declined).toBeGreaterThan(tries(1000));
    expect(invalid).toBeGreaterThan(tries(1000));
  });

  it('detects a never-written value despite a hundred indeterminate operations', async () => {
    const crashed = Array.from(
      { length: 100 },
      (_, at) => `${at} invoke cas [${at % 7},${(at * 3) % 7}] \n ${at} info cas`,
    );
    const history = historyOf(brief(`${crashed.join('\n')} \n 200 invoke read \n 200 ok read 8`));
    const verdict = await linearizable(createBundledModel('cas-register', { init: 0 })).check(
      history,
    );
    expect(verdict.valid).toBe('invalid');
    expect(verdict.details?.steps).toBeLessThan(1000);
  });
});
