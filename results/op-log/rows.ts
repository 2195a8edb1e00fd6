import type { Json } from '../../core/json.ts';
import { operationCodes, operationShift } from './codes.ts';
import type { Columns } from './columns.ts';

/**
 * Returns the rows of all reads and writes, grouped by key in ascending order and sorted by
 * invocation time. A compound operation is represented by its sub-operations.
 */
export function rowsByKey(columns: Columns): readonly Uint32Array[] {
  const counts = new Map<number, number>();
  forEachKeyOperation(columns, (key) => counts.set(key, (counts.get(key) ?? 0) + 1));
  const filled = new Map<number, { readonly rows: Uint32Array; used: number }>();
  for (const [key, count] of counts) filled.set(key, { rows: new Uint32Array(count), used: 0 });
  forEachKeyOperation(columns, (key, at) => {
    const own = filled.get(key);
    if (own !== undefined) own.rows[own.used++] = at;
  });
  return [...filled]
    .sort(([one], [other]) => one - other)
    .map(([, { rows }]) => sortByInvocation(columns, rows));
}

/** Returns the rows of all reads and writes, sorted by invocation time. */
export function allRows(columns: Columns): Uint32Array {
  const rows: number[] = [];
  forEachKeyOperation(columns, (_, at) => void rows.push(at));
  return sortByInvocation(columns, Uint32Array.from(rows));
}

function forEachKeyOperation(columns: Columns, visit: (key: number, at: number) => void): void {
  const { count, key, tag } = columns;
  for (let at = 0; at < count; at++) {
    const code = operationCode(tag[at] ?? 0);
    const isOnKey =
      code === operationCodes.read ||
      code === operationCodes.write ||
      code === operationCodes.insert;
    if (isOnKey) visit(key[at] ?? 0, at);
  }
}

/** Sorts rows by invocation time. The rows of a single thread are already sorted. */
function sortByInvocation({ callNs }: Columns, rows: Uint32Array): Uint32Array {
  for (let position = 1; position < rows.length; position++) {
    if ((callNs[rows[position] ?? 0] ?? 0) >= (callNs[rows[position - 1] ?? 0] ?? 0)) continue;
    return rows.sort((one, other) => (callNs[one] ?? 0) - (callNs[other] ?? 0));
  }
  return rows;
}

/** Whether the operation in a row is a read. */
export function isRead({ tag }: Columns, at: number): boolean {
  return operationCode(tag[at] ?? 0) === operationCodes.read;
}

function operationCode(tag: number): number {
  return (tag >> operationShift) & 7;
}

/**
 * Decodes the number logged as a read's result: -1 (absent key) becomes null, and -2 (a value that
 * no client wrote) becomes a string that equals no written number. Other numbers are returned
 * unchanged.
 */
export function decodeReadResult(result: number): Json {
  if (result === -1) return null;
  return result === -2 ? 'not what any client wrote' : result;
}
