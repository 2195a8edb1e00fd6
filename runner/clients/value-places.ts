// Where the operations of a workload have the values that a store keeps, as opposed to keys and amounts.
import type { Op, OpName } from '../../core/history/event.ts';
import type { Workload } from '../../core/workload/workload.ts';
import type { Json } from '../../core/json.ts';

type Step = readonly [action: string, key: Json, value: Json];

const transactions: readonly OpName[] = ['txn', 'txn-with-deletes'];
const lookups: readonly OpName[] = ['read', 'get-entry', 'read-entries', 'scan', 'dequeue'];

/** What a workload says about its values. */
export type ValueUse = Pick<Workload, 'values' | 'reads' | 'hasCustomOperations'>;

/**
 * Returns the argument of an operation, with each value that it writes or compares replaced. In a
 * custom workload, that is the whole argument of any update, or the pair of a `cas`.
 */
export function mapWrittenValues(
  { op, value }: Op,
  map: (value: Json) => Json,
  use: ValueUse = {},
): Json {
  if (use.hasCustomOperations === true) {
    if (use.reads?.includes(op) === true) return value;
    return op === 'cas' && Array.isArray(value) ? (value as readonly Json[]).map(map) : map(value);
  }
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

/** Whether the result of an operation has values from the store. A custom update may return one too. */
export function hasReadValues(op: OpName, use: ValueUse = {}): boolean {
  return use.hasCustomOperations === true || lookups.includes(op) || transactions.includes(op);
}

/** Lists the numbers that a successful operation has read. */
export function listReadNumbers(op: OpName, result: Json, use: ValueUse = {}): number[] {
  if (use.hasCustomOperations === true)
    return use.reads?.includes(op) === true ? listNumbers(result) : [];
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
