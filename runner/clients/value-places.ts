// Where the operations of the bundled workloads have the values that a store keeps, as opposed to keys and amounts.
import type { Op, OpName } from '../../core/history/event.ts';
import type { Json } from '../../core/json.ts';

type Step = readonly [action: string, key: Json, value: Json];

const transactions: readonly OpName[] = ['txn', 'txn-with-deletes'];
const lookups: readonly OpName[] = ['read', 'get-entry', 'read-entries', 'scan', 'dequeue'];

/** Returns the argument of an operation, with each value that it writes or compares replaced. */
export function mapWrittenValues({ op, value }: Op, map: (value: Json) => Json): Json {
  switch (op) {
    case 'write':
    case 'append':
    case 'add':
    case 'enqueue':
      return map(value);
    case 'cas':
      return (value as readonly Json[]).map(map);
    case 'put-entry': {
      const [name, written] = value as readonly [Json, Json];
      return [name, map(written)];
    }
    default:
      if (!transactions.includes(op)) return value;
      return (value as readonly Step[]).map(([action, key, each]) => [action, key, map(each)]);
  }
}

/** Whether the result of an operation has values from the store. */
export function hasReadValues(op: OpName): boolean {
  return lookups.includes(op) || transactions.includes(op);
}

/** Lists the numbers that a successful operation has read. */
export function listReadNumbers(op: OpName, result: Json): number[] {
  if (lookups.includes(op)) return listNumbers(result);
  // A result of another form is for the checker to judge.
  if (!transactions.includes(op) || !Array.isArray(result)) return [];
  return (result as readonly Json[]).flatMap((step) =>
    Array.isArray(step) && step[0] === 'r' ? listNumbers(step[2] as Json) : [],
  );
}

function listNumbers(value: Json): number[] {
  if (Array.isArray(value)) return (value as readonly Json[]).flatMap(listNumbers);
  return typeof value === 'number' ? [value] : [];
}
