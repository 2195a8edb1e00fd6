import type { Durable } from '../../../core/protocol/protocol.ts';
import { sizeOf } from '../cell.ts';
import { recoverCells } from '../cell-records.ts';
import type { StoredEntry, QuorumState } from './state.ts';

/** Restores the state from disk. Throws on data of another kind. */
export function recover(durable: Durable): Pick<QuorumState, 'held' | 'heldBytes'> {
  const held = new Map<string, StoredEntry>();
  let heldBytes = 0;
  for (const [key, cell] of recoverCells(durable)) {
    heldBytes += sizeOf(key, cell);
    held.set(key, { cell, persist: 0, isSettled: false });
  }
  return { held, heldBytes };
}
