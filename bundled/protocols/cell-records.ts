import type { Durable } from '../../core/protocol/protocol.ts';
import { type Cell, isLater } from './cell.ts';

/** A log record: a key with its version, or only the key if it was removed. */
export type CellRecord =
  | readonly [key: string, count: number, writer: string, value: string | null]
  | readonly [key: string];

/** Converts a key and its versioned value to a log record. */
export function toRecord(key: string, { count, writer, value }: Cell): CellRecord {
  return [key, count, writer, value];
}

/** Restores the stored versions from disk. Throws on data of another kind. */
export function recoverCells({ snapshot = [], records }: Durable): ReadonlyMap<string, Cell> {
  const cells = new Map<string, Cell>();
  for (const record of [...toArray(snapshot), ...records]) {
    const [key, cell] = parseRecord(record);
    const before = cells.get(key);
    if (cell === null) cells.delete(key);
    else if (before === undefined || isLater(cell, before)) cells.set(key, cell);
  }
  return cells;
}

function toArray(snapshot: unknown): readonly unknown[] {
  return Array.isArray(snapshot) ? snapshot : [snapshot];
}

/** Parses a record into a key and its version, which is null if the key was removed. */
function parseRecord(record: unknown): [string, Cell | null] {
  const [key, count, writer, value] = Array.isArray(record) ? (record as unknown[]) : [];
  if (typeof key === 'string' && Array.isArray(record) && record.length === 1) return [key, null];
  const isText = typeof key === 'string' && typeof writer === 'string';
  if (isText && typeof count === 'number' && (value === null || typeof value === 'string')) {
    return [key, { count, writer, value }];
  }
  throw new Error(
    `expected a record of a key, [key, count, writer, value] or [key], got ${JSON.stringify(record)}`,
  );
}

/** Creates a snapshot of all stored keys, which replaces the log. */
export function createSnapshot({
  held,
}: {
  held: ReadonlyMap<string, { cell: Cell }>;
}): CellRecord[] {
  return Array.from(held, ([key, { cell }]) => toRecord(key, cell));
}
