import type { NodeId } from '../../../core/cluster/node-id.ts';
import { splitIntoBundles } from '../bundles.ts';
import type { BatchItem } from './messages.ts';
import { createSnapshot } from '../cell-records.ts';
import type { QuorumState, StepContext } from './state.ts';

/** Queues a message that does not depend on this node's disk. It is sent at the next flush. */
export function enqueue({ outbox }: QuorumState, to: NodeId, item: BatchItem): void {
  add(outbox.atOnce, to, item);
}

/** Queues a message that is sent once the pending writes are durable. */
export function enqueueAfterSync({ outbox }: QuorumState, to: NodeId, item: BatchItem): void {
  add(outbox.afterDisk, to, item);
}

function add(queues: Map<NodeId, BatchItem[]>, to: NodeId, item: BatchItem): void {
  const waiting = queues.get(to);
  if (waiting === undefined) queues.set(to, [item]);
  else waiting.push(item);
}

/** Returns whether any records or messages are buffered. */
export function needsFlush({ outbox, unwritten }: QuorumState): boolean {
  return unwritten.length > 0 || outbox.atOnce.size > 0 || outbox.afterDisk.size > 0;
}

/**
 * Emits the buffered records as one disk write and the buffered messages as batches per node.
 * Messages that depend on the write are sent only once it is durable.
 */
export function flush(context: StepContext): void {
  const { atOnce, afterDisk } = context.state.outbox;
  send(context, atOnce, true);
  write(context);
  send(context, afterDisk, false);
}

function send({ effects }: StepContext, queues: Map<NodeId, BatchItem[]>, early: boolean): void {
  for (const [to, all] of queues) {
    for (const items of splitIntoBundles(all, sizeOf)) {
      effects.push({ kind: 'send', to, message: { said: items }, early });
    }
  }
  queues.clear();
}

function write({ state, effects }: StepContext): void {
  const { unwritten: records, sinceSnapshot } = state;
  if (records.length === 0) return;
  state.unwritten = [];
  state.persists += 1;
  sinceSnapshot.entries += records.length;
  for (const [key, , , value] of records) sinceSnapshot.bytes += key.length + (value?.length ?? 0);
  if (!isSnapshotDue(state)) {
    effects.push({ kind: 'persist', records });
    return;
  }
  effects.push({ kind: 'compact', snapshot: createSnapshot(state), records: [] });
  Object.assign(sinceSnapshot, { entries: 0, bytes: 0 });
  state.counters.snapshotsTaken += 1;
}

const minSnapshotBytes = 2 ** 25;

/**
 * A snapshot costs time proportional to the stored data, so a proportional amount must be written
 * between snapshots.
 */
function isSnapshotDue({ sinceSnapshot, settings, held, heldBytes }: QuorumState): boolean {
  const { entries, bytes } = sinceSnapshot;
  const isLong = entries >= Math.max(settings.snapshotEntries, held.size);
  return isLong || bytes > Math.max(minSnapshotBytes, heldBytes);
}

/** Estimates a message's size from its key and value. */
function sizeOf(item: BatchItem): number {
  const key = 'key' in item ? item.key.length : 0;
  return key + ('cell' in item ? (item.cell.value?.length ?? 0) : 0);
}
