import { type History, type Operation, operationsOf } from '../../core/history/history.ts';
import type { Model, ModelOperation } from '../models/model.ts';

/** The number of interleavings explodes beyond this. */
const maxOperations = 10;

/**
 * Checks sequential consistency by exhaustive search, as the test oracle. It follows the definition
 * (Lamport, "How to make a multiprocessor computer that correctly executes multiprocess programs",
 * 1979) and tries every interleaving of the processes, with and without each indeterminate
 * operation. Failed operations did not happen.
 */
export function isSequential(history: History, model: Model): boolean {
  const sessions = new Map<number, Step[]>();
  const operations = operationsOf(history).filter(({ complete }) => complete?.phase !== 'fail');
  if (operations.length > maxOperations) {
    throw new Error(`expected at most ${maxOperations} operations, got ${operations.length}`);
  }
  for (const record of operations) {
    const { process } = record.invoke;
    sessions.set(process, [...(sessions.get(process) ?? []), stepOf(record)]);
  }
  return canFinish(model, new Map(), [...sessions.values()]);
}

interface Step {
  readonly operation: ModelOperation;
  readonly certain: boolean;
}

function stepOf({ invoke, complete }: Operation): Step {
  const { op, key = null, value: input, process } = invoke;
  const certain = complete?.phase === 'ok';
  const [output, phase] = certain ? [complete.value, 'ok' as const] : [null, 'info' as const];
  return { operation: { op, key, input, output, phase, process }, certain };
}

type States = ReadonlyMap<string | null, unknown>;

function canFinish(model: Model, states: States, left: readonly (readonly Step[])[]): boolean {
  if (left.flat().every(({ certain }) => !certain)) return true;
  return left.some((session, at) => {
    const [step, ...rest] = session;
    if (step === undefined) return false;
    const part = model.partition(step.operation);
    const state = states.has(part) ? states.get(part) : model.init;
    const others = left.with(at, rest);
    if (!step.certain && canFinish(model, states, others)) return true;
    return model
      .step(state, step.operation)
      .some((next) => canFinish(model, new Map(states).set(part, next), others));
  });
}
