import type { Json } from '../../core/json.ts';
import type { Model, ModelOperation } from './model.ts';
import { keyName, toCanonicalJson, formatValue } from './value.ts';
import type { SetView } from './view.ts';

/**
 * Creates the model of a set per key, initially empty: `add` and `remove` always succeed, and
 * `contains` returns `[element, true or false]`. Elements are independent, so the operations on
 * each are checked separately.
 */
export function setModel(init: Json | undefined, name: string): Model<boolean> {
  if (init !== undefined && init !== null) {
    throw new Error(
      `expected no initial value, because this set starts empty, got ${formatValue(init)}; ` +
        `the model whole-set can start with elements`,
    );
  }
  return {
    name,
    summary: 'each key is a set with add, remove and contains',
    operations: ['add', 'remove', 'contains'],
    usage: {
      exchanges:
        'add element; remove element; contains element → [element, true or false]; each element is a partition',
      initial: 'none: it starts empty',
      monitored: 'always',
    },
    init: false,
    step,
    stateKey: Number,
    partition: (operation) => {
      const element = toCanonicalJson(elementOf(operation));
      return operation.key === null ? element : `${keyName(operation.key)}/${element}`;
    },
    readOnly: ({ op }) => op === 'contains',
    blind: ({ op }) => op !== 'contains',
    view,
    effect: (operation) =>
      operation.op === 'contains' ? `contains ${formatValue(found(operation))}` : operation.op,
    describeOperation: (operation) => {
      const words = `${operation.op} ${formatValue(elementOf(operation))}`;
      return operation.op === 'contains' ? `${words} → ${formatValue(found(operation))}` : words;
    },
    describeState: (present) => (present ? 'present' : 'absent'),
  };
}

function step(present: boolean, operation: ModelOperation): readonly boolean[] {
  if (operation.op === 'add') return [true];
  if (operation.op === 'remove') return [false];
  return operation.phase !== 'ok' || found(operation) === present ? [present] : [];
}

function view(operation: ModelOperation): SetView | null {
  const object = 'set';
  if (operation.op === 'add') return { object, kind: 'add' };
  if (operation.op === 'remove') return { object, kind: 'remove' };
  const present = found(operation);
  return typeof present === 'boolean' ? { object, kind: 'contains', present } : null;
}

function elementOf({ op, input, output, phase }: ModelOperation): Json {
  if (op === 'contains' && phase === 'ok' && Array.isArray(output)) return output[0] as Json;
  return input;
}

function found({ output }: ModelOperation): Json {
  return Array.isArray(output) ? (output[1] as Json) : output;
}
