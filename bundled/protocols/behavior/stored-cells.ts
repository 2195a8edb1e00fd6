import type { DiskWrite } from '../../../core/protocol/behavior-invariant.ts';
import { type Cell, emptyCell, isLater } from '../cell.ts';

/** A record of a quorum register or a hash table. A key alone removes that key. */
type CellRecord = readonly [key: string, count?: number, writer?: string, value?: string | null];

/** Lists the versions in a write, with null for a key that is removed. */
export function listCells({
  snapshot = [],
  records,
}: DiskWrite): (readonly [string, Cell | null])[] {
  const all = [...(snapshot as readonly unknown[]), ...records] as readonly CellRecord[];
  return all.map(([key, count, writer = '', value = null]) => [
    key,
    count === undefined ? null : { count, writer, value },
  ]);
}

/** The newest version of each key. */
export class NewestCells extends Map<string, Cell> {
  /** Keeps the version unless there is a newer one. */
  raise(key: string, cell: Cell): void {
    if (!this.covers(key, cell)) this.set(key, cell);
  }

  /** Whether the key has this version or a newer one. */
  covers(key: string, cell: Cell): boolean {
    return !isLater(cell, this.get(key) ?? emptyCell);
  }
}
