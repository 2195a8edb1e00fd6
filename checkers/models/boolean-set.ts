import type { Json } from '../../core/json.ts';
import type { Model, ModelOperation } from './model.ts';
import { setModel } from './set.ts';
import type { SortedElements } from './sorted.ts';
import { formatValue } from './value.ts';
import { wholeSetModel } from './whole-set.ts';

/** The model `set`, with `add` and `remove` that return whether they changed the set. */
export function booleanSetModel(init: Json | undefined, name: string): Model<boolean> {
  return withBooleanResults(setModel(init, name), 'set');
}

/** The model `whole-set`, with `add` and `remove` that return whether they changed the set. */
export function booleanWholeSetModel(init: Json | undefined, name: string): Model<SortedElements> {
  return withBooleanResults(wholeSetModel(init, name), 'whole-set');
}

/** The other hooks of `set` are omitted, because they assume that an update observes nothing. */
function withBooleanResults<State>(set: Model<State>, setName: string): Model<State> {
  return {
    name: set.name,
    summary: `like ${setName}, but add and remove return whether they changed the set`,
    operations: set.operations,
    usage: {
      exchanges: `add element → true if it was absent; remove element → true if it was present; otherwise as ${setName}`,
      initial: set.usage?.initial ?? '',
    },
    init: set.init,
    step(state, operation) {
      const states = set.step(state, operation);
      if (!hasResult(operation)) return states;
      const hasChanged = parseResult(operation);
      return states.filter((next) => (set.stateKey(next) !== set.stateKey(state)) === hasChanged);
    },
    stateKey: (state) => set.stateKey(state),
    partition: (operation) => set.partition(operation),
    readOnly: (operation) => !isUpdate(operation),
    effect: (operation) =>
      `${set.effect?.(operation) ?? ''} ${hasResult(operation) ? parseResult(operation) : ''}`,
    describeOperation(operation) {
      const description = set.describeOperation(operation);
      if (!isUpdate(operation)) return description;
      return `${description} → ${hasResult(operation) ? parseResult(operation) : 'unknown'}`;
    },
    describeState: (state) => set.describeState(state),
  };
}

function isUpdate({ op }: ModelOperation): boolean {
  return op === 'add' || op === 'remove';
}

function hasResult(operation: ModelOperation): boolean {
  return operation.phase === 'ok' && isUpdate(operation);
}

/** Like that of `contains`, the result may be `[element, true or false]`. */
function parseResult({ op, output }: ModelOperation): boolean {
  const result = Array.isArray(output) ? (output as readonly Json[])[1] : output;
  if (typeof result === 'boolean') return result;
  throw new Error(`expected ${op} to return true or false, got ${formatValue(output)}`);
}
