/**
 * A versioned value. Versions of a key are ordered by `count`, then by `writer`. No two writes have
 * the same version.
 */
export interface Cell {
  readonly count: number;
  /** The incarnation of the node that wrote the value. */
  readonly writer: string;
  /**
   * Null is a tombstone. Without it, a replica that missed the delete could resurrect the value.
   */
  readonly value: string | null;
}

/** The initial value of every key on every node. */
export const emptyCell: Cell = { count: 0, writer: '', value: null };

/**
 * Returns whether the first versioned value is newer than the second: by counter, then by writer.
 */
export function isLater(one: Cell, other: Cell): boolean {
  return one.count > other.count || (one.count === other.count && one.writer > other.writer);
}

/** Whether two versioned values come from the same write: their counters and writers are equal. */
export function isSameWrite(one: Cell, other: Cell): boolean {
  return one.count === other.count && one.writer === other.writer;
}

/** Upper bound on a cell's overhead in memory and on disk. */
const overheadBytes = 64;

/** Estimates the size of a key and its versioned value in bytes. */
export function sizeOf(key: string, { value }: Cell): number {
  return key.length + (value?.length ?? 0) + overheadBytes;
}
