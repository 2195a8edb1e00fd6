import type { NodeId } from '../../../core/cluster/node-id.ts';
import { type Cell, isLater, emptyCell, sizeOf } from '../cell.ts';
import { hashOf } from '../placement/hash.ts';
import type { ReadRequest, StoreRequest } from './messages.ts';
import { type CellRecord, toRecord, createSnapshot } from '../cell-records.ts';
import { send } from './send.ts';
import type { DhtState, StoredEntry, StepContext } from './state.ts';

/**
 * Delay before a new version is replicated. By then the writer has reached all replicas, or never
 * will.
 */
const replicationDelayMs = 1000;

/** Maximum jitter, so that the replicas of a key do not all replicate it at once. */
const maxJitterMs = 400;

/** Returns the versioned value stored for a key, or the empty cell. */
export function getCell({ held }: DhtState<unknown>, key: string): Cell {
  return held.get(key)?.cell ?? emptyCell;
}

/** Whether the disk write with this sequence number has been synced. */
export function isDurable({ durable }: DhtState<unknown>, persist: number): boolean {
  return persist <= durable;
}

/**
 * Stores a versioned value unless the same or a newer one exists, and schedules its replication.
 * Returns the sequence number of the disk write that makes the stored version durable.
 */
export function storeIfNewer<Inner, Message>(
  context: StepContext<Inner, Message>,
  key: string,
  cell: Cell,
): number {
  const { state, nowMs } = context;
  const before = state.held.get(key);
  if (before !== undefined && !isLater(cell, before.cell)) return before.persist;
  persistRecords(context, [toRecord(key, cell)]);
  state.heldBytes += sizeOf(key, cell) - (before === undefined ? 0 : sizeOf(key, before.cell));
  const held: StoredEntry = {
    cell,
    persist: state.persists,
    placeAtMs: Infinity,
    placing: null,
    isPlaced: before?.isPlaced ?? true,
  };
  state.held.set(key, held);
  scheduleReplication(state, key, nowMs + replicationDelayMs);
  return held.persist;
}

/**
 * Schedules a key for replication, because its replicas may have changed or may lack this version.
 */
export function scheduleReplication(state: DhtState<unknown>, key: string, fromMs: number): void {
  const held = state.held.get(key);
  if (held === undefined) return;
  if (held.isPlaced) state.unplaced += 1;
  held.isPlaced = false;
  held.placing = null;
  held.placeAtMs = fromMs + (hashOf(`${state.self} ${key}`) % maxJitterMs);
  state.placeAtMs = Math.min(state.placeAtMs, held.placeAtMs);
}

/**
 * A node that has left is still named as a replica until its neighbors notice. It cannot finish
 * leaving while it stores the key, so it tries again after this long.
 */
const handoverRetryMs = 5000;

/** Marks a key as present on all its replicas, and schedules its next republication. */
export function markReplicated<Inner, Message>(
  { state, overlay, nowMs }: StepContext<Inner, Message>,
  key: string,
): void {
  const held = state.held.get(key);
  if (held === undefined) return;
  if (!held.isPlaced) state.unplaced -= 1;
  held.isPlaced = true;
  const { republishMs } = state.settings;
  const hasLeft = overlay.standing(state.overlay) === 'out';
  held.placeAtMs = nowMs + (hasLeft ? Math.min(republishMs, handoverRetryMs) : republishMs);
  state.placeAtMs = Math.min(state.placeAtMs, held.placeAtMs);
}

/** Deletes a key that has been handed over to other nodes. */
export function dropKey<Inner, Message>(context: StepContext<Inner, Message>, key: string): void {
  const { state } = context;
  const held = state.held.get(key);
  if (held === undefined) return;
  if (!held.isPlaced) state.unplaced -= 1;
  state.held.delete(key);
  state.heldBytes -= sizeOf(key, held.cell);
  state.counters.handedOver += 1;
  persistRecords(context, [[key]]);
}

/** Answers a peer's read with the key's locally stored value and version. */
export function handleRead<Inner, Message>(
  context: StepContext<Inner, Message>,
  to: NodeId,
  ask: ReadRequest,
): void {
  send(context, to, { kind: 'told', id: ask.id, cell: getCell(context.state, ask.key) });
}

/** Stores a version sent by another node, and acknowledges it once it is durable. */
export function handleStore<Inner, Message>(
  context: StepContext<Inner, Message>,
  to: NodeId,
  { id, key, cell }: StoreRequest,
): void {
  const { state, effects } = context;
  const own = state.held.get(key)?.cell;
  const persist = storeIfNewer(context, key, cell);
  const later = own !== undefined && isLater(own, cell) ? own : null;
  // Another node's republication covers all replicas, so postpone ours. A pending replication stays
  // scheduled: this may be a duplicate of a write that is later abandoned.
  if (later === null && state.held.get(key)?.isPlaced === true) markReplicated(context, key);
  const early = isDurable(state, persist);
  effects.push({ kind: 'send', to, message: { kind: 'kept', id, later }, early });
}

function persistRecords<Inner, Message>(
  { state, effects }: StepContext<Inner, Message>,
  records: readonly CellRecord[],
): void {
  state.persists += 1;
  state.sinceSnapshot += records.length;
  effects.push({ kind: 'persist', records });
}

/** Replaces the log with a snapshot if it has grown long enough. */
export function compactIfDue<Inner, Message>({
  state,
  effects,
}: StepContext<Inner, Message>): void {
  if (state.sinceSnapshot < Math.max(state.settings.snapshotEntries, state.held.size)) return;
  state.sinceSnapshot = 0;
  state.persists += 1;
  state.counters.snapshotsTaken += 1;
  effects.push({ kind: 'compact', snapshot: createSnapshot(state), records: [] });
}

/**
 * Writes a marker record, so that the next incarnation knows it is a restart even if no key was
 * stored.
 */
export function writeStartMarker<Inner, Message>(context: StepContext<Inner, Message>): void {
  context.state.isUnmarked = false;
  persistRecords(context, [['']]);
}
