import { type Grouping, range, groupRows } from './grouping.ts';
import { type Registers, noTransaction } from './registers.ts';
import { outcome } from './transaction.ts';

/** The last version that each transaction wrote of each key. Failed transactions have none. */
export interface LastWrites {
  /** The versions by transaction, in ascending order of their keys. */
  readonly byWriter: Grouping;
  /** The versions by key, in the order of the calls of their writers. */
  readonly byKey: Grouping;
  /** The last version that a transaction wrote of a key, or null. Takes logarithmic time. */
  readonly find: (transaction: number, key: number) => number | null;
}

/** Indexes the last write of each key by each transaction that did not fail. */
export function indexLastWrites(registers: Registers): LastWrites {
  const { transactions, keyOf, writer, isLast } = registers;
  const { count, keys } = transactions;
  const inOrder = groupRows(
    range(writer.length),
    (version) => {
      const by = writer[version] ?? noTransaction;
      const left = isLast[version] === 1 && transactions.outcome[by] !== outcome.fail;
      return left ? by : -1;
    },
    count,
  );
  const byKey = groupRows(inOrder.rows, (version) => keyOf[version] ?? 0, keys.length);
  const byWriter = groupRows(byKey.rows, (version) => writer[version] ?? 0, count);
  return { byWriter, byKey, find: (at, key) => findKey(byWriter, keyOf, { at, key }) };
}

function findKey(
  { start, rows }: Grouping,
  keyOf: Uint32Array,
  { at, key }: { readonly at: number; readonly key: number },
): number | null {
  let low = start[at] ?? 0;
  let high = start[at + 1] ?? 0;
  while (low < high) {
    const middle = (low + high) >> 1;
    const version = rows[middle] ?? 0;
    const its = keyOf[version] ?? 0;
    if (its === key) return version;
    if (its < key) low = middle + 1;
    else high = middle;
  }
  return null;
}
