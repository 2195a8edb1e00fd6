import { type HistoryEvent, isFaultEvent } from '../../core/history/event.ts';
import type { Json } from '../../core/json.ts';
import type { EventTransform } from './keyed.ts';

/** A part of a transaction, such as `["r", "x", null]`. */
export type MicroOperation = readonly [kind: string, key: Json, value: Json];

/**
 * Returns whether a value has the shape of one step of a transaction, such as `["r", key, value]`.
 */
export function isMicroOperation(value: unknown): value is MicroOperation {
  return Array.isArray(value) && value.length === 3 && typeof value[0] === 'string';
}

export const kinds: ReadonlySet<string> = new Set(['r', 'w', 'read', 'write', 'append']);

/**
 * Returns a transform that renames every operation to `txn` if all values are arrays of
 * micro-operations. A history with only `read` and `write` operations keeps its names, because it
 * belongs to the `long-fork` workload. Returns null if nothing needs renaming.
 */
export function createTransactionRenamer(
  beginning: readonly HistoryEvent[],
): EventTransform | null {
  const names = new Set<string>();
  for (const event of beginning) {
    if (isFaultEvent(event) || event.phase !== 'invoke') continue;
    if (!isTransaction(event.value)) return null;
    names.add(event.op);
  }
  const others = [...names].filter((name) => name !== 'txn');
  if (others.length === 0 || [...names].every((name) => name === 'read' || name === 'write')) {
    return null;
  }
  return (event) => (event.op === 'txn' ? event : { ...event, op: 'txn' });
}

function isTransaction(value: Json): boolean {
  if (!Array.isArray(value) || value.length === 0) return false;
  return value.every((part) => isMicroOperation(part) && kinds.has(part[0]));
}
