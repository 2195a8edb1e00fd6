import type { History } from '../../core/history/history.ts';
import type { Json } from '../../core/json.ts';
import { sameValue, valueKey, formatValue } from '../models/value.ts';
import type { Work } from '../work.ts';
import { createUint32Column } from './column.ts';
import { formatKey } from './list-explainer.ts';
import { type Transactions, micro, outcome, readTransactions } from './transaction.ts';

/** The version that stands for the initial value of every key. */
export const initial = -1;

/** Means that there is no such transaction. */
export const noTransaction = -1;

/**
 * Transactions on registers. Every value is written only once to a key, so that a value names its
 * write. A *version* is a value of a key that was written or read.
 */
export interface Registers {
  /** Their `microValue` is a version, or `initial`. */
  readonly transactions: Transactions;
  /** For each version, its key, an index into the `keys` of the transactions. */
  readonly keyOf: Uint32Array;
  /** The value of a version; for `initial`, the initial value of all keys. */
  readonly valueOf: (version: number) => Json;
  /**
   * For each version, the transaction that wrote it, or `noTransaction` if it was only read. Failed transactions
   * count.
   */
  readonly writer: Int32Array;
  /** For each version, 1 if its writer wrote that key no more after it. */
  readonly isLast: Uint8Array;
  /** The reason why the history cannot be checked, or null. */
  readonly problem: string | null;
}

/**
 * Parses the `txn` operations of a history, made of `["r", key, value]` and `["w", key, value]`,
 * into a table of transactions and the writer of each version. Sets `problem` if the written values
 * do not identify their writes uniquely.
 */
export function* readRegisters(history: History, init: Json = null): Work<Registers> {
  const versions = createVersions(init);
  const rewritten: Json[] = [];
  const transactions = yield* readTransactions(history, {
    allowed: ['r', 'w'],
    read: (key, value) => (sameValue(value, init) ? initial : versions.of(key, value)),
    written(key, value) {
      if (sameValue(value, init)) rewritten.push(key);
      return versions.of(key, value);
    },
  });
  const { writer, isLast, twice } = findWriters(transactions, versions.count());
  const keyOf = versions.keys();
  const ambiguity =
    rewritten.length > 0
      ? `${formatValue(init)}, which is the initial value, written`
      : twice === null
        ? null
        : `${formatValue(versions.valueOf(twice))} written twice to ${formatKey(transactions.keys[keyOf[twice] ?? 0] ?? null)}`;
  const expectation = 'expected each value to be written once to a key';
  const problem =
    transactions.problem ??
    (ambiguity === null
      ? null
      : `${expectation}, got ${ambiguity}, so that reads do not tell which write they saw`);
  return { transactions, keyOf, valueOf: versions.valueOf, writer, isLast, problem };
}

/** Numbers the values of each key in the order of their appearance. */
function createVersions(init: Json): {
  readonly of: (key: number, value: Json) => number;
  readonly count: () => number;
  readonly keys: () => Uint32Array;
  readonly valueOf: (version: number) => Json;
} {
  const numbers: Map<string | number, number>[] = [];
  const keys = createUint32Column();
  const values: Json[] = [];
  return {
    of(key, value) {
      const own = (numbers[key] ??= new Map());
      const text = valueKey(value);
      const known = own.get(text);
      if (known !== undefined) return known;
      const version = values.push(value) - 1;
      keys.push(key);
      own.set(text, version);
      return version;
    },
    count: () => values.length,
    keys: keys.values,
    valueOf: (version) => (version === initial ? init : (values[version] ?? null)),
  };
}

interface Writers extends Pick<Registers, 'writer' | 'isLast'> {
  /** A version that was written more than once, or null. */
  readonly twice: number | null;
}

/** If another transaction repeats a failed write, the value belongs to that one. */
function findWriters(transactions: Transactions, versions: number): Writers {
  const { count, microStart, microEnd, microKind, microKey, microValue, keys } = transactions;
  const writer = new Int32Array(versions).fill(noTransaction);
  const isLast = new Uint8Array(versions);
  const lastOf = new Int32Array(keys.length).fill(initial);
  let twice: number | null = null;
  const failed = (at: number): boolean => transactions.outcome[at] === outcome.fail;
  for (let at = 0; at < count; at++) {
    const start = microStart[at] ?? 0;
    const end = microEnd[at] ?? 0;
    for (let each = start; each < end; each++) {
      if (microKind[each] !== micro.write) continue;
      const version = microValue[each] ?? 0;
      const key = microKey[each] ?? 0;
      const known = writer[version] ?? noTransaction;
      if (known !== noTransaction && failed(at)) continue;
      if (known !== noTransaction && !failed(known)) twice ??= version;
      const before = lastOf[key] ?? initial;
      if (writer[before] === at) isLast[before] = 0;
      writer[version] = at;
      isLast[version] = 1;
      lastOf[key] = version;
    }
  }
  return { writer, isLast, twice };
}
