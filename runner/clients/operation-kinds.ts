import type { OpEvent } from '../../core/history/event.ts';
import type { Json } from '../../core/json.ts';

type MicroOperation = readonly [kind: string, key: Json, value: Json];

/** Returns the names of the operations that may read: `read`, `txn` and those given. */
export function listReads(reads: readonly string[] = []): ReadonlySet<string> {
  return new Set(['read', 'txn', ...reads]);
}

/** Returns whether an operation may write. `reads` names the read-only operations. */
export function isUpdate(
  { op, value }: Pick<OpEvent, 'op' | 'value'>,
  reads: ReadonlySet<string>,
): boolean {
  return isTransaction(op, value) ? value.some(([kind]) => kind !== 'r') : !reads.has(op);
}

/** Returns whether an operation is a transaction whose value lists its reads and writes. */
export function isTransaction(op: string, value: unknown): value is readonly MicroOperation[] {
  return op === 'txn' && Array.isArray(value) && value.every(Array.isArray);
}
