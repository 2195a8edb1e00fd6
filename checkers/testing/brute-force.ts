import { type History, type Operation, operationsOf } from '../../core/history/history.ts';
import type { Model, ModelOperation } from '../models/model.ts';
import type { FailedCas } from '../linearizability/partition.ts';

/** The number of orders explodes beyond this. */
const maxOperations = 12;

/**
 * Checks linearizability by exhaustive search, as the test oracle for all other algorithms. It
 * tries every order of every subset of the indeterminate operations, without a cache or the model's
 * optional hooks. It pairs the history's events itself, following Herlihy and Wing (1990, section
 * 2).
 */
export function isLinearizable(
  history: History,
  model: Model,
  failedCas: FailedCas = 'drop',
): boolean {
  const groups = new Map<string | null, Candidate[]>();
  for (const record of operationsOf(history)) {
    const candidate = toCandidate(record);
    if (candidate.operation.phase === 'fail') {
      if (candidate.operation.op !== 'cas' || failedCas === 'drop') continue;
      if ((record.complete?.reason ?? 'mismatch') !== 'mismatch') continue;
    }
    const key = model.partition(candidate.operation);
    groups.set(key, [...(groups.get(key) ?? []), candidate]);
  }
  return [...groups.values()].every((group) => {
    if (group.length > maxOperations)
      throw new Error(
        `expected at most ${maxOperations} operations on one key, got ${group.length}`,
      );
    return canFinish(model, group, { state: model.init, left: (1 << group.length) - 1 });
  });
}

interface Candidate {
  readonly operation: ModelOperation;
  readonly calledAt: number;
  /** Infinity if the operation may not have happened. */
  readonly returnedAt: number;
}

function toCandidate({ invoke, complete }: Operation): Candidate {
  const { process, op, key = null, value: input } = invoke;
  if (complete === undefined || complete.phase === 'info' || complete.phase === 'invoke') {
    const operation: ModelOperation = { process, op, key, input, output: null, phase: 'info' };
    return { operation, calledAt: invoke.index, returnedAt: Infinity };
  }
  const { phase } = complete;
  const output = phase === 'ok' ? complete.value : null;
  return {
    operation: { process, op, key, input, output, phase },
    calledAt: invoke.index,
    returnedAt: complete.index,
  };
}

/**
 * A partial linearization: its final state, and in `left` one bit for each operation not yet
 * linearized.
 */
interface Prefix {
  readonly state: unknown;
  readonly left: number;
}

/** Returns whether the prefix can be extended to include every completed operation. */
function canFinish(
  model: Model,
  candidates: readonly Candidate[],
  { state, left }: Prefix,
): boolean {
  let firstReturn = Infinity;
  candidates.forEach(({ returnedAt }, at) => {
    if ((left & (1 << at)) !== 0 && returnedAt < firstReturn) firstReturn = returnedAt;
  });
  if (firstReturn === Infinity) return true;
  return candidates.some(({ operation, calledAt }, at) => {
    if ((left & (1 << at)) === 0 || calledAt > firstReturn) return false;
    const others = left & ~(1 << at);
    return model
      .step(state, operation)
      .some((next) => canFinish(model, candidates, { state: next, left: others }));
  });
}
