import type { Model, ModelOperation } from '../models/model.ts';
import type { Operations } from './operations.ts';

/** A set of operations is one small integer, with a bit for each. */
const maxOperations = 30;
/** After this many calls of `Model.step`, the other algorithms are faster. */
const maxSteps = 200;

export interface SmallSearchResult {
  /** Null if the history is too long or too hard. */
  readonly valid: 'valid' | 'invalid' | null;
  readonly steps: number;
}

interface Search {
  readonly model: Model;
  readonly operations: Operations;
  readonly inputs: readonly ModelOperation[];
  /** The set of operations that returned, and therefore must be linearized. */
  readonly completed: number;
  /** By the set of remaining operations, the states from which they have no linearization. */
  readonly deadEnds: Map<number, (string | number)[]>;
  steps: number;
}

/**
 * Tries to decide a short history by plain depth-first search (Wing and Gong, 1993). Minimizing a
 * violation checks dozens of such histories, and the other algorithms take longer to build their tables
 * than this takes to finish.
 */
export function searchSmallHistory(model: Model, operations: Operations): SmallSearchResult {
  const { length, returns } = operations;
  if (length > maxOperations) return { valid: null, steps: 0 };
  const inputs: ModelOperation[] = [];
  let completed = 0;
  for (let at = 0; at < length; at++) {
    inputs.push(operations.operation(at));
    if (returns[at] !== Infinity) completed |= 1 << at;
  }
  const search: Search = { model, operations, inputs, completed, deadEnds: new Map(), steps: 0 };
  const isValid = canLinearize(search, model.init, 2 ** length - 1);
  const { steps } = search;
  return { valid: isValid ? 'valid' : steps < maxSteps ? 'invalid' : null, steps };
}

/** Whether the `remaining` operations have a linearization from `state`. Also false if the steps run out. */
function canLinearize(search: Search, state: unknown, remaining: number): boolean {
  const { model, completed, deadEnds } = search;
  if ((remaining & completed) === 0) return true;
  const known = deadEnds.get(remaining);
  if (known?.includes(model.stateKey(state)) === true) return false;
  const ready = findReady(search.operations, remaining);
  // An indeterminate operation is rarely needed, so those come last.
  if (canContinue(search, state, remaining, ready & completed)) return true;
  if (canContinue(search, state, remaining, ready & ~completed)) return true;
  deadEnds.set(remaining, [...(known ?? []), model.stateKey(state)]);
  return false;
}

/** Whether the `remaining` operations have a linearization that starts with one of the `candidates`. */
function canContinue(
  search: Search,
  state: unknown,
  remaining: number,
  candidates: number,
): boolean {
  for (let rest = candidates; rest !== 0 && search.steps < maxSteps; rest &= rest - 1) {
    const at = findFirstMember(rest);
    search.steps++;
    for (const next of search.model.step(state, search.inputs[at] as ModelOperation)) {
      if (canLinearize(search, next, remaining & ~(1 << at))) return true;
    }
  }
  return false;
}

/** The remaining operations that were called before any of them returned. */
function findReady({ calls, returns }: Operations, remaining: number): number {
  let ready = 0;
  let firstReturn = Infinity;
  // Operations are in the order of their calls, so a later one cannot return before an earlier call.
  for (let rest = remaining; rest !== 0; rest &= rest - 1) {
    const at = findFirstMember(rest);
    if ((calls[at] as number) > firstReturn) break;
    ready |= 1 << at;
    firstReturn = Math.min(firstReturn, returns[at] as number);
  }
  return ready;
}

function findFirstMember(set: number): number {
  return 31 - Math.clz32(set & -set);
}
