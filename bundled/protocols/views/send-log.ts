import type { NodeId } from '../../../core/cluster/node-id.ts';
import { batchAt } from '../raft/batch.ts';
import type { Topology } from './topology.ts';
import { lastIndexOf, lastIndexUpToView, viewAt } from './log.ts';
import type { AppendRejection, AppendRequest, AppendAck, SnapshotReply } from './messages.ts';
import { isViewDurable } from './commit.ts';
import { type Progress, type Transfer, initialProgress } from './progress.ts';
import { snapshotView } from './records.ts';
import type { ViewState } from './state.ts';
import { type StepContext, send, sendEarly } from './step-context.ts';

/** Creates the initial replication progress of each downstream node in the view. */
export function initDownstream(
  topology: Topology,
  { view, self, nodes, log }: Pick<ViewState, 'view' | 'self' | 'nodes' | 'log'>,
  nowMs: number,
): ViewState['downstream'] {
  const downstream = nodes.filter(
    (node) => node !== self && topology.upstream(view, node) === self,
  );
  const fresh = downstream.map(
    (node) => [node, initialProgress(lastIndexOf(log) + 1, nowMs)] as const,
  );
  return Object.fromEntries(fresh);
}

/**
 * Sends new entries to each downstream node, or a heartbeat when due. Heartbeats also detect lost
 * entries.
 */
export function replicateLog(context: StepContext): void {
  const { state, nowMs } = context;
  const { agreedIndex, settings, downstream } = state;
  for (const to in downstream) {
    const progress = downstream[to] as Progress;
    // Send nothing until the log is known to match the primary's, and expect no response meanwhile.
    if (agreedIndex === undefined) {
      progress.heardMs = nowMs;
      continue;
    }
    // The log may have been truncated since the view began.
    progress.nextIndex = Math.min(progress.nextIndex, agreedIndex + 1);
    const { nextIndex, awaited, transfer, sentMs } = progress;
    const hasNewEntries =
      nextIndex <= agreedIndex && awaited.length < settings.maxInflight && transfer === undefined;
    if (!hasNewEntries && nowMs - sentMs < settings.heartbeatMs) continue;
    progress.sentMs = nowMs;
    if (transfer !== undefined) sendChunk(context, to, transfer);
    else sendEntries(context, to, hasNewEntries ? agreedIndex : 0);
  }
}

/**
 * Sends the next entries up to `untilIndex`. Without entries, the message is only a consistency
 * check.
 */
function sendEntries(context: StepContext, to: NodeId, untilIndex: number): void {
  const { state, topology } = context;
  const { log, settings, view, snapshot, counters } = state;
  const progress = state.downstream[to];
  if (progress === undefined) return;
  const previousIndex = progress.nextIndex - 1;
  const previousView = viewAt(log, previousIndex);
  if (previousView === undefined) {
    if (snapshot === undefined) throw new Error(`expected entry ${previousIndex} or a snapshot`);
    counters.snapshotsSent += 1;
    progress.transfer = { snapshot, offset: 0 };
    sendChunk(context, to, progress.transfer);
    return;
  }
  const entries = batchAt(log, progress.nextIndex, settings, untilIndex);
  if (entries.length > 0) {
    counters.entriesSent += entries.length;
    progress.nextIndex += entries.length;
    progress.awaited = [...progress.awaited, previousIndex + entries.length];
  }
  const { floorIndex = 0 } = state;
  const feed: AppendRequest = {
    kind: 'feed',
    view: view.number,
    previousIndex,
    previousView,
    entries,
    floorIndex,
  };
  if (topology.isEager && isViewDurable(state)) sendEarly(context, to, feed);
  else send(context, to, feed);
}

function sendChunk(context: StepContext, to: NodeId, { snapshot, offset }: Transfer): void {
  const { view, settings } = context.state;
  const { index, machine } = snapshot;
  const chunk = machine.slice(offset, offset + settings.snapshotChunk);
  const part = { index, indexView: snapshotView(snapshot), size: machine.length, offset, chunk };
  sendEarly(context, to, { kind: 'snapshot', view: view.number, ...part });
}

function recordContact({ state, nowMs }: StepContext, from: NodeId): Progress | undefined {
  const progress = state.downstream[from];
  if (progress !== undefined) progress.heardMs = nowMs;
  return progress;
}

/** Advances a downstream node's replication progress after it acknowledged entries. */
export function onAppendAck(context: StepContext, from: NodeId, { index }: AppendAck): void {
  const progress = recordContact(context, from);
  if (progress === undefined || index > (context.state.agreedIndex ?? 0)) return;
  progress.heldIndex = Math.max(progress.heldIndex, index);
  progress.nextIndex = Math.max(progress.nextIndex, index + 1);
  progress.awaited = progress.awaited.filter((each) => each > index);
  if (index >= (progress.transfer?.snapshot.index ?? Infinity)) progress.transfer = undefined;
}

/**
 * Handles a log mismatch by skipping back over all conflicting entries, a view at a time on both
 * sides.
 */
export function onAppendRejection(
  context: StepContext,
  from: NodeId,
  differs: AppendRejection,
): void {
  const progress = recordContact(context, from);
  const { previousIndex, hintIndex, hintView } = differs;
  // The node has already acknowledged this index, so the rejection is stale.
  if (progress === undefined || previousIndex <= progress.heldIndex) return;
  const agreeing = lastIndexUpToView(context.state.log, hintIndex, hintView);
  progress.nextIndex = Math.min(progress.nextIndex, previousIndex, agreeing + 1);
  progress.awaited = [];
}

/**
 * Continues a snapshot transfer. The offset may decrease, because the receiver buffers chunks only
 * in memory.
 */
export function onSnapshotReply(context: StepContext, from: NodeId, reply: SnapshotReply): void {
  const progress = recordContact(context, from);
  const transfer = progress?.transfer;
  if (progress === undefined || transfer?.snapshot.index !== reply.index) return;
  if (reply.offset === transfer.offset || reply.offset >= transfer.snapshot.machine.length) return;
  transfer.offset = reply.offset;
  progress.sentMs = context.nowMs;
  sendChunk(context, from, transfer);
}

/** Returns the downstream nodes that have been silent long enough to be considered failed. */
export function unresponsiveDownstream(
  { downstream, settings }: ViewState,
  nowMs: number,
): readonly NodeId[] {
  return filterNodes(downstream, ({ heardMs }) => nowMs - heardMs >= settings.electionMs);
}

/**
 * Returns the downstream nodes that have nearly caught up, and so can join without stalling writes.
 */
export function caughtUpDownstream(state: ViewState, nowMs: number): readonly NodeId[] {
  const { downstream, settings, agreedIndex } = state;
  if (agreedIndex === undefined) return [];
  const enough = Math.max(0, agreedIndex - Math.max(settings.maxBatch, 100));
  return filterNodes(
    downstream,
    ({ heldIndex, heardMs }) => heldIndex >= enough && nowMs - heardMs < settings.electionMs,
  );
}

function filterNodes(
  downstream: ViewState['downstream'],
  which: (progress: Progress) => boolean,
): readonly NodeId[] {
  return Object.entries(downstream)
    .filter(([, progress]) => which(progress))
    .map(([node]) => node);
}
