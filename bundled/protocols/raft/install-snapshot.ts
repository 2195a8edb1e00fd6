import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { ConsensusSnapshot } from '../consensus.ts';
import { configurationAt, compactThrough, lastIndexOf, resetToSnapshot, termAt } from './log.ts';
import type { SnapshotChunk } from './messages.ts';
import type { SnapshotMeta } from './records.ts';
import type { IncomingSnapshot } from './state.ts';
import { type StepContext, markUnwritten, send } from './step-context.ts';

/**
 * Handles InstallSnapshot (§7). Accepts chunks in order, and installs the snapshot when it is
 * complete.
 */
export function onSnapshotChunk(context: StepContext, from: NodeId, chunk: SnapshotChunk): void {
  const { state } = context;
  const { term, index } = chunk;
  if (index <= state.commitIndex) {
    state.incoming = undefined;
    send(context, from, { kind: 'append-reply', term, matchIndex: state.commitIndex });
    return;
  }
  const incoming = incomingFor(context, chunk);
  if (chunk.offset === incoming.offset) {
    incoming.chunks.push(chunk.chunk);
    incoming.offset += chunk.chunk.length;
  }
  if (incoming.offset < incoming.size) {
    send(context, from, { kind: 'snapshot-reply', term, index, offset: incoming.offset });
    return;
  }
  state.incoming = undefined;
  const machine = incoming.chunks.join('');
  const { indexTerm, configuration } = chunk;
  install(context, { index, meta: { term: indexTerm, configuration }, machine });
  send(context, from, { kind: 'append-reply', term, matchIndex: index });
}

function incomingFor({ state }: StepContext, chunk: SnapshotChunk): IncomingSnapshot {
  const { incoming } = state;
  const { term, index, size } = chunk;
  if (incoming?.term === term && incoming.index === index && incoming.size === size)
    return incoming;
  const fresh = { term, index, size, offset: 0, chunks: [] };
  state.incoming = fresh;
  return fresh;
}

/**
 * Keeps the entries after the snapshot if the log matches it, otherwise discards the log (§7, rule
 * 6).
 */
function install(context: StepContext, snapshot: ConsensusSnapshot & { meta: SnapshotMeta }): void {
  const { state } = context;
  const { log } = state;
  const { index, meta } = snapshot;
  if (termAt(log, index) === meta.term) compactThrough(log, index);
  else {
    resetToSnapshot(log, { index, ...meta });
    markUnwritten(context, index + 1);
  }
  state.snapshot = snapshot;
  state.commitIndex = index;
  state.appliedIndex = index;
  state.counters.snapshotsInstalled += 1;
  context.compaction = snapshot;
  context.restores = true;
}

/** Stores a state machine snapshot at `index` and compacts the log (§7). */
export function onCompact(context: StepContext, index: number, machine: string): void {
  const { state } = context;
  const { log, snapshot, settings } = state;
  if (index <= (snapshot?.index ?? 0)) return;
  const term = termAt(log, index);
  if (index > state.appliedIndex || term === undefined) {
    const got = `${index} of ${state.appliedIndex} applied and ${lastIndexOf(log)} known`;
    throw new Error(`expected a snapshot of what is applied, got one up to ${got}`);
  }
  const meta: SnapshotMeta = { term, configuration: configurationAt(log, index) };
  state.snapshot = { index, meta, machine };
  state.counters.compactions += 1;
  context.compaction = state.snapshot;
  compactThrough(log, Math.max(log.baseIndex, index - settings.keepEntries));
}
