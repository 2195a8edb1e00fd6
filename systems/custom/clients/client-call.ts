import type { Op, OpName } from '../../../core/history/event.ts';
import { type Json, isObject } from '../../../core/json.ts';

/** The user-facing names of operations that workloads name differently. */
const names: Readonly<Record<OpName, string>> = {
  'add-and-get': 'increment',
  'delete-range': 'deleteRange',
  'delete-watched': 'deleteWatched',
  'guarded-write': 'guardedWrite',
  'renew-lease': 'renewLease',
  'txn-with-deletes': 'txnWithDeletes',
};
const opNames = new Map(Object.entries(names).map(([op, name]) => [name, op]));

/** Returns the name under which a client defines an operation. */
export function toClientName(op: OpName): string {
  return names[op] ?? op;
}

/** Converts a client's function names to the operation names that workloads use. */
export function toOperationNames(own: readonly string[]): readonly OpName[] {
  return own
    .filter((name) => name !== 'open' && name !== 'close')
    .map((name) => opNames.get(name) ?? name);
}

/**
 * An operation's name and arguments, as passed to a user's function, request template or program.
 */
export interface ClientCall {
  readonly name: string;
  readonly variables: Readonly<Record<string, Json>>;
}

/** Returns an operation's key as a string, or `default` if it has none. */
export function getKey({ key = 'default' }: Op): string {
  return String(key);
}

/** Whether an operation has the bounds of a range. A custom workload may have another `scan`. */
export function isRangeOperation({ op, value }: Op): boolean {
  const hasBounds = isObject(value) && typeof value.from === 'string' && 'to' in value;
  return hasBounds && (op === 'scan' || op === 'delete-range');
}

/** Whether an operation finds nothing if there is no value: in its key, its queue or its range. */
export function isLookup(operation: Op): boolean {
  const { op } = operation;
  return op === 'read' || op === 'dequeue' || (op === 'scan' && isRangeOperation(operation));
}

/** Converts an operation to the name and arguments that a user-defined client receives. */
export function toClientCall(operation: Op): ClientCall {
  const { op, value } = operation;
  const name = toClientName(op);
  const common = { key: getKey(operation) };
  if (op === 'cas') {
    const [from = null, to = null] = value as readonly Json[];
    return { name, variables: { ...common, from, to } };
  }
  if (isRangeOperation(operation) || (op === 'transfer' && isObject(value)))
    return { name, variables: { ...(value as Readonly<Record<string, Json>>), ...common, value } };
  if (op === 'release') return { name, variables: { ...common, token: value } };
  if (op === 'acquire' || op === 'guarded-write' || op === 'renew-lease') {
    return { name, variables: { ...common, ...(value as Readonly<Record<string, Json>>) } };
  }
  return {
    name,
    variables: value === null || name === 'increment' ? common : { ...common, value },
  };
}
