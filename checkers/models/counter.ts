import { type ExactNumber, addExact } from '../../core/exact-json.ts';
import type { Json } from '../../core/json.ts';
import type { Model, ModelOperation } from './model.ts';
import { requireExactNumber, partitionByKey, formatValue } from './value.ts';
import type { CounterView } from './view.ts';

/**
 * A sum for each key. `add` and `decrement` take a number, which may be negative; `read` returns
 * the sum, where null means 0; `add-and-get` adds and returns the new sum. `init` is the initial
 * sum.
 */
export function counterModel(init: Json | undefined, name: string): Model<ExactNumber> {
  return {
    name,
    summary: 'each key is a sum with add, decrement, add-and-get and read',
    operations: ['add', 'decrement', 'add-and-get', 'read'],
    usage: {
      exchanges: 'add number; decrement number; add-and-get number → new sum; read → sum',
      initial: 'a number, 0 by default',
      monitored: 'only one amount is ever added, and no add-and-get',
    },
    init: init === undefined || init === null ? 0 : requireExactNumber(init, 'the initial value'),
    step,
    stateKey: (sum) => sum,
    partition: partitionByKey,
    readOnly: (operation) => addedBy(operation) === 0,
    view,
    effect: (operation) => {
      const { op, output, phase } = operation;
      const hasResult = phase === 'ok' && (op === 'read' || op === 'add-and-get');
      return `${addedBy(operation)}${hasResult ? ` → ${formatValue(output)}` : ''}`;
    },
    describeOperation: ({ op, input, output, phase }) => {
      if (op === 'add' || op === 'decrement') return `${op} ${formatValue(input)}`;
      const result = phase === 'ok' ? formatValue(output) : 'unknown';
      return op === 'read' ? `read → ${result}` : `add-and-get ${formatValue(input)} → ${result}`;
    },
    describeState: String,
  };
}

function step(sum: ExactNumber, operation: ModelOperation): readonly ExactNumber[] {
  const { op, output, phase } = operation;
  const after = addExact(sum, addedBy(operation));
  if (op === 'add' || op === 'decrement' || phase !== 'ok') return [after];
  // A counter may read as null before the first addition.
  return after === (output ?? 0) ? [after] : [];
}

function addedBy({ op, input }: ModelOperation): ExactNumber {
  if (op === 'read') return 0;
  const amount = requireExactNumber(input, `what ${op} is given`);
  if (op !== 'decrement') return amount;
  return typeof amount === 'number' ? -amount : String(-BigInt(amount));
}

/** Returns null for a large integer, and for a non-numeric result, which no counter can produce. */
function view(operation: ModelOperation): CounterView | null {
  const { op, phase } = operation;
  const output = operation.output ?? 0;
  if (op === 'read') {
    return typeof output === 'number' ? { object: 'counter', kind: 'read', sum: output } : null;
  }
  if (op === 'add-and-get' && phase === 'ok') return null;
  const amount = addedBy(operation);
  return typeof amount === 'number' ? { object: 'counter', kind: 'add', amount } : null;
}
