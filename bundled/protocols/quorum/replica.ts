import type { NodeId } from '../../../core/cluster/node-id.ts';
import { type Cell, isLater, isSameWrite, emptyCell, sizeOf } from '../cell.ts';
import type { QueryRequest, StoreRequest } from './messages.ts';
import { enqueue, enqueueAfterSync } from './outbox.ts';
import { toRecord } from '../cell-records.ts';
import type { StoredEntry, QuorumState } from './state.ts';

/** The entry of a key that was never written. It counts as settled. */
const emptyEntry: StoredEntry = { cell: emptyCell, persist: 0, isSettled: true };

/** Returns the replica's entry for a key, or the empty entry. */
export function getEntry({ held }: QuorumState, key: string): StoredEntry {
  return held.get(key) ?? emptyEntry;
}

/** Whether a stored entry has been synced to disk. */
export function isDurable({ durable }: QuorumState, { persist }: StoredEntry): boolean {
  return persist <= durable;
}

/** Stores a version unless a newer one exists. Returns the resulting entry. */
export function storeIfNewer(state: QuorumState, key: string, cell: Cell): StoredEntry {
  const before = getEntry(state, key);
  if (!isLater(cell, before.cell)) return before;
  const held = { cell, persist: state.persists + 1, isSettled: false };
  state.heldBytes += sizeOf(key, cell) - (before === emptyEntry ? 0 : sizeOf(key, before.cell));
  setEntry(state, key, held);
  state.unwritten.push(toRecord(key, cell));
  return held;
}

/** Records that a version is durable on a write quorum, so that readers can skip the write-back. */
export function markSettled(state: QuorumState, key: string, cell: Cell): void {
  const held = storeIfNewer(state, key, cell);
  if (held.isSettled || !isSameWrite(held.cell, cell)) return;
  setEntry(state, key, { ...held, isSettled: true });
}

function setEntry(state: QuorumState, key: string, held: StoredEntry): void {
  state.held.set(key, held);
  state.changes += 1;
}

/** Responds to a query immediately. The response states whether the value is durable. */
export function handleQuery(
  state: QuorumState,
  to: NodeId,
  { life, id, key, stampOnly }: QueryRequest,
): void {
  const held = getEntry(state, key);
  const cell = stampOnly ? { ...held.cell, value: null } : held.cell;
  const { isSettled } = held;
  enqueue(state, to, {
    kind: 'told',
    life,
    id,
    cell,
    isDurable: isDurable(state, held),
    isSettled,
  });
}

/** Stores a value if it is newer, and acknowledges once the stored entry is durable. */
export function handleStore(
  state: QuorumState,
  to: NodeId,
  { life, id, key, cell }: StoreRequest,
): void {
  const held = storeIfNewer(state, key, cell);
  const answer = { kind: 'stored', life, id } as const;
  if (isDurable(state, held)) enqueue(state, to, answer);
  else enqueueAfterSync(state, to, answer);
}
