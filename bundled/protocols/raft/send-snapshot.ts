import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { ConsensusSnapshot } from '../consensus.ts';
import { parseSnapshotMeta } from './records.ts';
import type { SnapshotReply } from './messages.ts';
import type { Progress } from './progress.ts';
import { type StepContext, sendEarly } from './step-context.ts';

/** Starts sending a snapshot to a follower that needs compacted entries (§7). */
export function beginTransfer(
  context: StepContext,
  progress: Progress,
  snapshot: ConsensusSnapshot,
): void {
  context.state.counters.snapshotsSent += 1;
  progress.mode = 'snapshot';
  progress.probing = false;
  progress.inflight = [];
  progress.transfer = { snapshot, offset: 0, isSent: false };
}

/** Sends the next chunk, unless one is in flight. */
export function sendChunk(context: StepContext, to: NodeId, progress: Progress): void {
  const { transfer } = progress;
  if (transfer === undefined || transfer.isSent) return;
  const { settings, term, counters } = context.state;
  const { snapshot, offset } = transfer;
  const meta = parseSnapshotMeta(snapshot);
  const chunk = snapshot.machine.slice(offset, offset + settings.snapshotChunk);
  counters.snapshotChunksSent += 1;
  transfer.isSent = true;
  progress.lastProgressMs = context.nowMs;
  sendEarly(context, to, {
    kind: 'snapshot',
    term,
    index: snapshot.index,
    indexTerm: meta.term,
    configuration: meta.configuration,
    size: snapshot.machine.length,
    offset,
    chunk,
  });
}

/**
 * Records how much of a snapshot the follower has received, so that the next chunk can be sent. The
 * offset can decrease, because the follower keeps chunks only in memory.
 */
export function onSnapshotReply(context: StepContext, from: NodeId, reply: SnapshotReply): void {
  const progress = context.state.leading?.progress[from];
  const transfer = progress?.transfer;
  if (progress === undefined || transfer?.snapshot.index !== reply.index) return;
  const { offset } = reply;
  if (offset === transfer.offset || offset >= transfer.snapshot.machine.length) return;
  transfer.offset = offset;
  transfer.isSent = false;
}
