import * as fc from 'fast-check';
import { historyOf } from '../../core/history/history.ts';
import { isLinearizable } from './brute-force.ts';
import type { Monitor } from '../linearizability/monitors/index.ts';
import {
  type Operations,
  type TimedOperation,
  toOperationArray,
  operationsFrom,
} from '../linearizability/operations.ts';
import { type Partition, partitionHistory } from '../linearizability/partition.ts';
import { createPorcupine } from '../linearizability/porcupine/porcupine.ts';
import type { Model } from '../models/model.ts';
import { createBundledModel } from '../models/index.ts';
import type { OperationGenerator } from './generated-operation.ts';
import { generateHistory } from './generators.ts';
import type { HistoryShape } from './random-history.ts';

/** A monitor to be tested, and the model for its histories. */
export interface MonitorCase {
  readonly model: string;
  readonly monitor: Monitor;
  /** The values of the operations, as in `HistoryShape`. */
  readonly values: readonly number[];
  /** Overrides the model's default operation generator. */
  readonly generator?: OperationGenerator;
}

export type MonitorResult = 'valid' | 'invalid' | 'declined';

/**
 * Creates a fast-check generator of random histories for a model, each returned with its
 * independently checkable sub-histories.
 */
export function randomParts(
  monitorCase: MonitorCase,
  operations: number,
): fc.Arbitrary<GeneratedHistory> {
  const { model, values } = monitorCase;
  const shape: fc.Arbitrary<HistoryShape> = fc.record({
    seed: fc.integer({ min: 0, max: 2 ** 31 }),
    operations: fc.integer({ min: 3, max: operations }),
    clients: fc.integer({ min: 1, max: 5 }),
    crashes: fc.constantFrom(0, 0.15, 0.4),
    mutations: fc.integer({ min: 0, max: 2 }),
    values: fc.constantFrom(...values),
  });
  return shape.map((drawn) => {
    const made = createBundledModel(model);
    const history = historyOf(generateHistory(model, drawn, monitorCase.generator));
    return { model: made, history, parts: partitionHistory(history, made) };
  });
}

export interface GeneratedHistory {
  readonly model: Model;
  readonly history: ReturnType<typeof historyOf>;
  readonly parts: readonly Partition[];
}

/**
 * Asserts that a monitor (a linearizability algorithm specialized for one data type) agrees with
 * exhaustive search on random histories. Returns how many it found valid, found invalid or
 * declined.
 */
export async function compareWithExhaustive(
  monitorCase: MonitorCase,
  numRuns: number,
): Promise<Record<MonitorResult, number>> {
  const seen = { valid: 0, invalid: 0, declined: 0 };
  const property = fc.property(randomParts(monitorCase, 8), ({ model, history, parts }) => {
    let answer: MonitorResult = 'valid';
    for (const { operations } of parts) {
      const decider = monitorCase.monitor(model, operations);
      if (decider === null) answer = 'declined';
      else if (answer !== 'declined' && decider.run(Infinity) === 'invalid') answer = 'invalid';
    }
    seen[answer]++;
    return answer === 'declined' || (answer === 'valid') === isLinearizable(history, model);
  });
  await fc.assert(property, { numRuns });
  return seen;
}

/** A transformation of a generated history. */
export type Change = (part: Partition, pick: number) => Operations;

/**
 * Asserts that a monitor (a linearizability algorithm specialized for one data type) agrees with
 * the general search on random sub-histories, including on the first return that cannot be
 * linearized. Returns how many it found valid, found invalid or declined.
 */
export async function compareWithSearch(
  monitorCase: MonitorCase,
  { operations, numRuns, change }: { operations: number; numRuns: number; change: Change },
): Promise<Record<MonitorResult, number>> {
  const seen = { valid: 0, invalid: 0, declined: 0 };
  const property = fc.property(
    randomParts(monitorCase, operations),
    fc.nat(),
    ({ model, parts }, pick) => {
      for (const part of parts) seen[assertAgreement(monitorCase, model, change(part, pick))]++;
    },
  );
  await fc.assert(property, { numRuns });
  return seen;
}

/**
 * Asserts that a specialized linearizability algorithm agrees with the general search on these
 * operations. Returns its verdict, or `declined` if it does not support them.
 */
export function assertAgreement(
  { monitor }: Pick<MonitorCase, 'monitor'>,
  model: Model,
  operations: Operations,
): MonitorResult {
  const decider = monitor(model, operations);
  if (decider === null) return 'declined';
  const search = createPorcupine(model, operations);
  const answer = search.run(Infinity);
  assertSame('the verdict', decider.run(Infinity), answer);
  const stuck = decider.stuck();
  if (answer === 'invalid' && stuck !== null) {
    const returns = [stuck, search.stuck() ?? -1].map((at) => operations.returns[at]);
    assertSame('the first impossible return', returns[0], returns[1]);
  }
  return answer === 'valid' ? 'valid' : 'invalid';
}

/** This runs too often for `expect`, which is slow. */
function assertSame(what: string, actual: unknown, expected: unknown): void {
  if (actual !== expected)
    throw new Error(`expected ${what} to be ${String(expected)}, got ${String(actual)}`);
}

/** Rounds times down, so that events have equal times. */
export const coarsen: Change = ({ operations }, pick) => {
  const grain = 2 + (pick % 4);
  const coarse = (each: number): number => Math.floor(each / grain);
  const { calls, returns } = operations;
  return { ...operations, calls: calls.map(coarse), returns: returns.map(coarse) };
};

/** Moves the call or the return of an operation, but not past each other. */
export const moveOne: Change = ({ operations }, pick) => {
  const at = pick % Math.max(1, operations.length);
  const last = 2 * operations.length;
  const moved = toOperationArray(operations).map((each, place): TimedOperation => {
    if (place !== at || each.returnedAt === Infinity) return each;
    const shift = (Math.floor(pick / 64) % 9) - 4.5;
    const calledAt = Math.max(-1, Math.min(last, each.calledAt + shift));
    return { ...each, calledAt, returnedAt: Math.max(calledAt, each.returnedAt + shift) };
  });
  return operationsFrom(moved.sort((one, other) => one.calledAt - other.calledAt));
};
