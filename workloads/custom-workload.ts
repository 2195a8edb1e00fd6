import { formatGiven } from '../core/options/definitions.ts';
import type { Op } from '../core/history/event.ts';
import type { OpGenerator } from '../core/workload/generator.ts';
import { historyOf } from '../core/history/history.ts';
import { type Json, isObject } from '../core/json.ts';
import { messageOf } from '../core/message-of.ts';
import { assertKnown } from '../core/options/nearest.ts';
import { rngOf } from '../core/math/rng.ts';
import type {
  OperationValues,
  Workload,
  WorkloadDefinition,
  WorkloadOptions,
} from '../core/workload/workload.ts';
import { chooseChecking } from './custom-checking.ts';
import { defineWorkload, listOperations } from './define-workload.ts';
import { listKeyReads } from './final-reads.ts';
import { type Slot, rotatingKeys } from './rotating-keys.ts';

/**
 * Completes a `defineWorkload` definition with defaults. Throws if it is invalid, or if its model
 * or checker is unknown.
 */
export function createCustomWorkload(definition: WorkloadDefinition): Workload {
  const { model: _model, finalState: _finalState, ...given } = defineWorkload(definition);
  const { name, generator, finalGenerator, guarantee, reads = [] } = given;
  const operations = listOperations(definition);
  const checked = (field: string, made: unknown): OpGenerator =>
    checkGenerator(made, `\`${field}\` of the workload ${name}`, operations);
  return {
    ...(finalGenerator === undefined && {
      finalReads: (_, history) => listKeyReads(history, reads),
    }),
    ...given,
    summary: given.summary ?? `${operations.join(', ')}, a custom workload`,
    operations,
    hasCustomOperations: true,
    reads,
    generator:
      generator === undefined
        ? createDefaultGenerator(given.operations as OperationValues, reads)
        : (options) => checked('generator', generator(options)),
    ...(generator && { hasCustomGenerator: true }),
    ...(finalGenerator && {
      finalGenerator: (...input) => checked('finalGenerator', finalGenerator(...input)),
    }),
    ...chooseChecking(definition),
    ...(guarantee && { guarantee }),
  };
}

/** Draws independent operations on rotating keys. */
function createDefaultGenerator(
  operations: OperationValues,
  reads: readonly string[],
): Workload['generator'] {
  const changes = Object.keys(operations).filter((op) => !reads.includes(op));
  return (options) =>
    rotatingKeys(options, {
      op(slot, fresh, random) {
        const isRead = changes.length === 0 || random.float() < options.readRatio;
        const op = random.pick(isRead && reads.length > 0 ? reads : changes);
        const value = operations[op] ?? null;
        const draw = { fresh, random, answers: answersIn(slot) };
        return { op, key: slot.key, value: typeof value === 'function' ? value(draw) : value };
      },
      seen: ({ op, value }, seen) => ({ ...answersIn({ seen }), [op]: value }),
    });
}

function answersIn({ seen }: Pick<Slot, 'seen'>): Readonly<Record<string, Json>> {
  return (seen ?? {}) as Readonly<Record<string, Json>>;
}

class NotAGeneratorError extends Error {}

/** Throws if a custom generator cannot work, which a run would notice only after it had started a cluster. */
export function assertGeneratorsWork(workload: Workload, options: WorkloadOptions): void {
  if (workload.hasCustomGenerator === true) {
    const context = { timeNs: 0, free: [0], workers: options.concurrency, rng: rngOf(0) };
    workload.generator(options).next(context);
  }
  try {
    workload.finalGenerator?.(options, historyOf([]));
  } catch (error) {
    // The function itself may reject a history without operations.
    if (error instanceof NotAGeneratorError) throw error;
  }
}

/** Throws unless a value is a generator. The result throws if it generates an undeclared operation. */
function checkGenerator(made: unknown, source: string, names: readonly string[]): OpGenerator {
  if (!isObject(made) || typeof made.next !== 'function' || typeof made.update !== 'function') {
    throw new NotAGeneratorError(
      `expected ${source} to return a generator, such as generators.stateful(…), got ${formatGiven(made)}`,
    );
  }
  const inner = made as unknown as OpGenerator;
  const around = (then: OpGenerator): OpGenerator =>
    then === inner ? self : checkGenerator(then, source, names);
  const self: OpGenerator = {
    next(context) {
      const next = blame(source, () => inner.next(context));
      if (next.kind === 'done') return next;
      if (next.kind === 'pending') return { ...next, then: around(next.then) };
      const op = checkOperation(next.draw.op, source, names);
      return { kind: 'op', draw: { ...next.draw, op }, then: around(next.then) };
    },
    update: (event) => around(blame(source, () => inner.update(event))),
  };
  return self;
}

function blame<Result>(source: string, work: () => Result): Result {
  try {
    return work();
  } catch (cause) {
    throw new Error(`${source} failed: ${messageOf(cause)}`, { cause });
  }
}

function checkOperation(op: unknown, source: string, names: readonly string[]): Op {
  if (!isObject(op) || typeof op.op !== 'string') {
    throw new Error(`expected ${source} to generate { op, key, value }, got ${formatGiven(op)}`);
  }
  assertKnown(Object.keys(op), ['op', 'key', 'value'], `a field of an operation from ${source}`);
  assertKnown([op.op], names, `${source} to generate one of its \`operations\``);
  return { ...op, value: op.value ?? null } as Op;
}
