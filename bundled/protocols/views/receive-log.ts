import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { ConsensusSnapshot } from '../consensus.ts';
import { emptyMachine, takeSnapshot } from '../kv/index.ts';
import {
  type Entry,
  type ViewLog,
  appendAt,
  compactThrough,
  lastIndexOf,
  lastIndexUpToView,
  resetLog,
  viewAt,
} from './log.ts';
import type { AppendRequest, SnapshotChunk } from './messages.ts';
import type { IncomingSnapshot, ViewState } from './state.ts';
import { type StepContext, markUnwritten, send } from './step-context.ts';

/** Appends entries from the upstream node. The acknowledgement is sent once they are durable. */
export function onAppendRequest(context: StepContext, from: NodeId, feed: AppendRequest): void {
  const { state, topology } = context;
  const { log, view, self } = state;
  if (topology.upstream(view, self) !== from) return;
  const { previousIndex, previousView, entries } = feed;
  if (hasDiverged(state, feed)) discardState(context);
  if (previousIndex >= log.baseIndex && viewAt(log, previousIndex) !== previousView) {
    const hintIndex = lastIndexUpToView(log, previousIndex, previousView);
    const hintView = viewAt(log, hintIndex) ?? 0;
    const message = { view: view.number, previousIndex, hintIndex, hintView };
    send(context, from, { kind: 'differs', ...message });
    return;
  }
  const skipped = countKnown(log, previousIndex, entries);
  const index = previousIndex + skipped + 1;
  if (skipped < entries.length) {
    // A primary has all committed entries, so the sender cannot be a valid source.
    if (index <= state.commitIndex) return;
    if (index <= lastIndexOf(log)) state.counters.truncations += 1;
    appendAt(log, index, entries.slice(skipped));
    markUnwritten(state, index);
  }
  state.floorIndex = feed.floorIndex;
  advanceAgreed(state, previousIndex + entries.length);
  const held = previousIndex + entries.length;
  send(context, from, { kind: 'held', view: view.number, index: held });
}

function advanceAgreed(state: ViewState, index: number): void {
  const { settings, commitIndex, agreedIndex = 0 } = state;
  // With asynchronous replication, locally committed entries may exist on no other node.
  const certain = settings.replication === 'async' ? 0 : commitIndex;
  state.agreedIndex = Math.max(agreedIndex, index, certain);
}

/**
 * Whether this node has committed entries that the primary lacks. This happens only with
 * asynchronous replication, to a former primary whose acknowledged writes were lost.
 */
function hasDiverged(
  state: ViewState,
  { previousIndex, previousView, entries }: AppendRequest,
): boolean {
  const { settings, log, commitIndex, agreedIndex = 0 } = state;
  if (settings.replication === 'sync') return false;
  if (previousIndex < log.baseIndex) return agreedIndex < log.baseIndex;
  if (viewAt(log, previousIndex) !== previousView) return previousIndex <= commitIndex;
  const index = previousIndex + countKnown(log, previousIndex, entries) + 1;
  return index <= Math.min(previousIndex + entries.length, commitIndex);
}

/** Discards all state, in order to copy it from the upstream node. */
function discardState(context: StepContext): void {
  const { state } = context;
  resetLog(state.log, 0, 0);
  markUnwritten(state, 1);
  const snapshot = { index: 0, meta: { view: 0 }, machine: takeSnapshot(emptyMachine()) };
  Object.assign(state, { snapshot, commitIndex: 0, appliedIndex: 0, ownFloorIndex: 0 });
  state.agreedIndex = undefined;
  state.counters.startsOver += 1;
  context.compaction = snapshot;
  context.restores = 'back';
}

/**
 * Counts the leading entries that are already in the log or compacted. They are skipped without
 * truncating, so that a delayed message cannot remove newer entries.
 */
function countKnown(log: ViewLog, previousIndex: number, entries: readonly Entry[]): number {
  let known = Math.max(0, Math.min(log.baseIndex - previousIndex, entries.length));
  while (
    known < entries.length &&
    viewAt(log, previousIndex + known + 1) === entries[known]?.view
  ) {
    known += 1;
  }
  return known;
}

/** Receives a snapshot chunk, and installs the snapshot once it is complete. */
export function onSnapshotChunk(context: StepContext, from: NodeId, chunk: SnapshotChunk): void {
  const { state, topology } = context;
  const { view, index } = chunk;
  if (topology.upstream(state.view, state.self) !== from) return;
  if (index <= state.commitIndex) {
    state.incoming = undefined;
    advanceAgreed(state, index);
    send(context, from, { kind: 'held', view, index: state.commitIndex });
    return;
  }
  const incoming = incomingFor(state, chunk);
  if (chunk.offset === incoming.offset) {
    incoming.chunks.push(chunk.chunk);
    incoming.offset += chunk.chunk.length;
  }
  if (incoming.offset < incoming.size) {
    send(context, from, { kind: 'snapshot-reply', view, index, offset: incoming.offset });
    return;
  }
  state.incoming = undefined;
  installSnapshot(context, {
    index,
    meta: { view: chunk.indexView },
    machine: incoming.chunks.join(''),
  });
  send(context, from, { kind: 'held', view, index });
}

function incomingFor(state: ViewState, { view, index, size }: SnapshotChunk): IncomingSnapshot {
  const { incoming } = state;
  if (incoming?.view === view && incoming.index === index && incoming.size === size)
    return incoming;
  const fresh = { view, index, size, offset: 0, chunks: [] };
  state.incoming = fresh;
  return fresh;
}

/** Keeps the entries after the snapshot if the log matches it, and otherwise discards the log. */
function installSnapshot(
  context: StepContext,
  snapshot: ConsensusSnapshot & { readonly meta: { readonly view: number } },
): void {
  const { state } = context;
  const { log } = state;
  const { index, meta } = snapshot;
  if (viewAt(log, index) === meta.view) compactThrough(log, index);
  else {
    resetLog(log, index, meta.view);
    markUnwritten(state, index + 1);
  }
  state.snapshot = snapshot;
  state.commitIndex = index;
  state.appliedIndex = index;
  advanceAgreed(state, index);
  state.counters.snapshotsInstalled += 1;
  context.compaction = snapshot;
  context.restores = 'forward';
}

/** Compacts the log, given a snapshot of the state machine at `index`. */
export function onCompact(context: StepContext, index: number, machine: string): void {
  const { state } = context;
  const { log, snapshot, settings } = state;
  if (index <= (snapshot?.index ?? 0)) return;
  const view = viewAt(log, index);
  if (index > state.appliedIndex || view === undefined) {
    const got = `${index} of ${state.appliedIndex} applied and ${lastIndexOf(log)} known`;
    throw new Error(`expected a snapshot of what is applied, got one up to ${got}`);
  }
  state.snapshot = { index, meta: { view }, machine };
  state.counters.compactions += 1;
  context.compaction = state.snapshot;
  compactThrough(log, Math.max(log.baseIndex, index - settings.keepEntries));
}
