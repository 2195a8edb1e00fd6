import type { Operation } from '../../core/history/history.ts';
import type { Json } from '../../core/json.ts';
import { isList } from './json.ts';

/** A value that an operation wrote to a key or found there. The key of a history without keys is empty. */
export interface Access {
  readonly key: string;
  readonly value: Json;
}

/** Whether an operation only returns something about the state. */
export function isRead({ invoke: { op, value } }: Operation): boolean {
  const steps = listMicroOperations(op, value);
  if (steps.length > 0) return steps.every(({ isWrite }) => !isWrite);
  return /^(?:read|get|lookup|locate|contains|watch|poll)/u.test(op);
}

/** Lists the values that an operation tried to write, or to add to a collection. */
export function listWrites(operation: Operation): Access[] {
  const { op, key = '', value } = operation.invoke;
  const steps = listMicroOperations(op, value);
  if (steps.length > 0) return steps.filter(({ isWrite }) => isWrite);
  if (isRead(operation) || value === null) return [];
  return [{ key: String(key), value: op === 'cas' && isList(value) ? (value[1] ?? null) : value }];
}

/** Lists the values that a successful operation found. A collection is one value. */
export function listResults(operation: Operation): Access[] {
  const { invoke, complete } = operation;
  // A watch returns only a part of a stream, so it does not show what the key lacks.
  if (complete?.phase !== 'ok' || invoke.op === 'watch') return [];
  const steps = listMicroOperations(invoke.op, complete.value);
  if (steps.length > 0) return steps.filter(({ isWrite }) => !isWrite);
  const key = String(invoke.key ?? '');
  if (invoke.op === 'cas' && isList(invoke.value)) return [{ key, value: invoke.value[0] ?? null }];
  return isRead(operation) || invoke.value === null ? [{ key, value: complete.value }] : [];
}

/** Lists the keys that an operation uses. */
export function listKeys({ invoke: { op, key = '', value } }: Operation): string[] {
  const steps = listMicroOperations(op, value);
  return steps.length > 0 ? steps.map((step) => step.key) : [String(key)];
}

/**
 * Counts how often an operation found a value, as its result or as an element of it. Returns null
 * if it has no result for the key.
 */
export function countOccurrences(operation: Operation, { key, value }: Access): number | null {
  const result = listResults(operation).findLast((each) => each.key === key);
  if (result === undefined) return null;
  const found = isList(result.value) && !isList(value) ? result.value : [result.value];
  return found.filter((each) => isSameValue(each, value)).length;
}

export function isSameValue(one: Json, other: Json): boolean {
  return (
    one === other || (typeof one === 'object' && JSON.stringify(one) === JSON.stringify(other))
  );
}

function listMicroOperations(op: string, value: Json): (Access & { readonly isWrite: boolean })[] {
  if (op !== 'txn' || !isList(value)) return [];
  // Kafka's `["poll", {key: messages}]` is not an access to one key.
  const steps = value
    .filter(isList)
    .filter(([action, key]) => key !== undefined && action !== 'poll');
  return steps.map(([action, key, own = null]) => ({
    key: typeof key === 'string' ? key : JSON.stringify(key),
    value: own,
    isWrite: action !== 'r' && action !== 'read',
  }));
}
