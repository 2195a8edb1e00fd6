import type { Key, OpEvent } from '../../core/event.ts';
import { type History, type Operation, operationsOf } from '../../core/history.ts';
import type { Json } from '../../core/json.ts';
import { isFiniteNumber, isList, isObject } from '../evidence/json.ts';
import type { Violation } from './violation.ts';

/** A value that an operation writes to a key, or adds to the key's list or set. */
export interface Write {
  readonly key: Key;
  readonly value: Json;
  readonly isElement: boolean;
}

/** A write whose way through the cluster an explanation follows. */
export interface FollowedWrite extends Write {
  readonly operation: Operation;
}

/** Where the offending values of a violation came from. */
export interface Provenance {
  readonly followed: readonly FollowedWrite[];
  /** The operations that show their origin, and that are not part of the counterexample. */
  readonly sources: readonly Operation[];
}

/** Searches the history for the origin of the values that exposed a violation. */
export function findProvenance(history: History, violation: Violation): Provenance {
  const { operations, blamed } = violation;
  const all = operations.length === 0 ? [] : [...operationsOf(history)];
  const followed = chooseFollowedWrites(all, violation);
  const related = new Set([
    ...followed.map(({ operation }) => operation),
    ...findTotalChange(all, blamed),
  ]);
  const isNew = ({ invoke }: Operation): boolean =>
    operations.every((each) => each.invoke.index !== invoke.index);
  return { followed, sources: [...related].filter(isNew) };
}

/** Lists the writes of an operation, including those of a transaction. */
export function listWrites({ op, key = 'default', value }: OpEvent): Write[] {
  if (op === 'cas' && isList(value)) return [{ key, value: value[1] ?? null, isElement: false }];
  if (op === 'write' || op === 'put') return [{ key, value, isElement: false }];
  if (op === 'append' || op === 'add') return [{ key, value, isElement: true }];
  return listMicroOps(op, value)
    .filter(([action]) => action !== 'r')
    .map(([action, own, written]) => ({
      key: own,
      value: written,
      isElement: action === 'append',
    }));
}

function listMicroOps(op: string, value: Json): readonly (readonly [string, Key, Json])[] {
  if (op !== 'txn' || !isList(value)) return [];
  return value.filter(isList) as (readonly [string, Key, Json])[];
}

/** Names each value that an operation read, or each element if it read a list. */
function listObserved({ complete }: Operation): string[] {
  if (complete?.phase !== 'ok') return [];
  const { op, key = 'default', value } = complete;
  const reads =
    op === 'read' || op === 'get' ? [['r', key, value] as const] : listMicroOps(op, value);
  return reads
    .filter(([action]) => action === 'r')
    .flatMap(([, own, read]) => (isList(read) ? read : [read]).map((each) => nameValue(own, each)));
}

function nameValue(key: Key, value: Json): string {
  return JSON.stringify([String(key), value]);
}

const maxFollowed = 3;

/**
 * Chooses the writes to follow. First come those that were reported as failed although an operation
 * that exposed the violation read them, then those that it read as a key's whole value, and then the
 * counterexample's other writes.
 */
function chooseFollowedWrites(
  all: readonly Operation[],
  { operations, blamed }: Violation,
): FollowedWrite[] {
  const observed = new Set(blamed.flatMap(listObserved));
  const inWitness = new Set(operations.map(({ invoke }) => invoke.index));
  const writes = all.flatMap((operation) =>
    listWrites(operation.invoke).map((write) => ({ ...write, operation })),
  );
  const byValue = Map.groupBy(writes, ({ key, value }) => nameValue(key, value));
  // A value that several operations wrote does not identify its write.
  const unique = [...byValue.values()].filter(({ length }) => length === 1).flat();
  const read = unique.filter(({ key, value }) => observed.has(nameValue(key, value)));
  const chosen = new Set([
    ...read.filter(({ operation }) => operation.complete?.phase === 'fail'),
    ...read.filter(({ isElement }) => !isElement),
    ...unique.filter(({ operation }) => inWitness.has(operation.invoke.index)).reverse(),
  ]);
  return [...chosen].slice(0, maxFollowed);
}

/**
 * For a bank's wrong total, finds the first read in which the total changed, the read before it, and
 * the latest transfers of exactly the difference that may have taken effect between the two.
 */
function findTotalChange(all: readonly Operation[], blamed: readonly Operation[]): Operation[] {
  if (!blamed.some((each) => sumBalances(each) !== null)) return [];
  const reads = all
    .filter((each) => sumBalances(each) !== null)
    .sort((one, other) => getEndIndex(one) - getEndIndex(other));
  const opening = all.find(({ invoke }) => invoke.op === 'open-accounts');
  const expected = sumValues(opening?.invoke.value ?? null);
  const at = reads.findIndex((each) => sumBalances(each) !== expected);
  const firstWrong = reads[at];
  if (firstWrong === undefined || expected === null) return [];
  const lastRight = reads[at - 1];
  const difference = Math.abs((sumBalances(firstWrong) ?? 0) - expected);
  const transfers = all.filter(({ invoke, complete }) => {
    const isSettled = complete?.phase === 'ok' && complete.index < (lastRight?.invoke.index ?? 0);
    const hasAmount =
      invoke.op === 'transfer' && isObject(invoke.value) && invoke.value.amount === difference;
    const wasSent = complete?.reason !== 'unreachable';
    return hasAmount && wasSent && !isSettled && invoke.index < getEndIndex(firstWrong);
  });
  return [
    ...(lastRight === undefined ? [] : [lastRight]),
    ...transfers.slice(-maxFollowed),
    firstWrong,
  ];
}

function getEndIndex({ invoke, complete = invoke }: Operation): number {
  return complete.index;
}

function sumBalances({ complete }: Operation): number | null {
  const isRead = complete?.op === 'read-accounts' && complete.phase === 'ok';
  return isRead ? sumValues(complete.value) : null;
}

function sumValues(balances: Json): number | null {
  if (!isObject(balances)) return null;
  const values = Object.values(balances);
  return values.every(isFiniteNumber) ? values.reduce((sum, each) => sum + each, 0) : null;
}
