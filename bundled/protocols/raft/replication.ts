import type { NodeId } from '../../../core/node-id.ts';
import type { Command } from '../consensus.ts';
import { batchAt } from './batch.ts';
import type { Configuration } from './membership.ts';
import { appendAt, lastIndexOf, lastIndexWithTermUpTo, termAt } from './log.ts';
import type { Append, AppendRefusal, AppendReply } from './messages.ts';
import { type Progress, acknowledge, probeFrom } from './progress.ts';
import { beginTransfer, sendChunk } from './send-snapshot.ts';
import { type Turn, markUnwritten, reject, sendEarly } from './turn.ts';

/**
 * Appends a client's command, unless this node is not the leader or has too many uncommitted
 * entries.
 */
export function onPropose(turn: Turn, id: number, command: Command): void {
  const { state } = turn;
  const { log, term, settings } = state;
  if (state.leading?.handover !== undefined) reject(turn, id, 'not-leader');
  else if (state.leading === undefined) reject(turn, id, 'not-leader');
  else if (lastIndexOf(log) - state.commitIndex >= settings.maxUncommitted) {
    reject(turn, id, 'overloaded');
  } else {
    state.counters.proposals += 1;
    state.leading.hasDeferredWork = true;
    turn.early.push({ kind: 'proposed', id, index: appendAsLeader(turn, command), term });
  }
}

/** Appends an entry of the leader's term and returns its index. */
export function appendAsLeader(
  turn: Turn,
  command: Command,
  configuration?: Configuration,
): number {
  const { log, term } = turn.state;
  const index = lastIndexOf(log) + 1;
  appendAt(log, index, [
    configuration === undefined ? { term, command } : { term, command, configuration },
  ]);
  markUnwritten(turn, index);
  return index;
}

/**
 * Sends a follower the entries or the snapshot chunk that it needs next, as far as flow control
 * allows.
 */
export function replicate(turn: Turn, to: NodeId, progress: Progress): void {
  const { log, settings } = turn.state;
  if (progress.mode === 'probe' && !progress.probing) {
    progress.probing = true;
    progress.lastProgressMs = turn.nowMs;
    sendAppend(turn, to, progress);
  }
  while (
    progress.mode === 'replicate' &&
    progress.nextIndex <= lastIndexOf(log) &&
    progress.inflight.length < settings.maxInflight
  ) {
    if (progress.inflight.length === 0) progress.lastProgressMs = turn.nowMs;
    const sent = sendAppend(turn, to, progress);
    progress.nextIndex += sent;
    if (sent > 0) progress.inflight.push(progress.nextIndex - 1);
  }
  if (progress.mode === 'snapshot') sendChunk(turn, to, progress);
}

/**
 * Sends one AppendEntries and returns the number of entries. It may be sent before the leader has
 * synced them (dissertation §10.2.1), because it only states what this term's leader proposes.
 */
function sendAppend(turn: Turn, to: NodeId, progress: Progress): number {
  const { log, commitIndex, counters, snapshot } = turn.state;
  const previousIndex = progress.nextIndex - 1;
  const previousTerm = termAt(log, previousIndex);
  if (previousTerm === undefined && snapshot !== undefined) {
    beginTransfer(turn, progress, snapshot);
    return 0;
  }
  if (previousTerm === undefined) throw new Error(`expected entry ${previousIndex} or a snapshot`);
  const append =
    turn.append?.previousIndex === previousIndex
      ? turn.append
      : createAppend(turn, previousIndex, previousTerm);
  turn.append = append;
  const { entries } = append;
  counters.appendsSent += 1;
  counters.entriesSent += entries.length;
  const known = Math.min(commitIndex, previousIndex + entries.length);
  progress.sentCommitIndex = Math.max(progress.sentCommitIndex, known);
  sendEarly(turn, to, append);
  return entries.length;
}

function createAppend({ state }: Turn, previousIndex: number, previousTerm: number): Append {
  const { log, settings, term, commitIndex } = state;
  const entries = batchAt(log, previousIndex + 1, settings);
  return { kind: 'append', term, previousIndex, previousTerm, entries, commitIndex };
}

/** Advances a follower's match index after a successful append. */
export function onAppendReply(turn: Turn, from: NodeId, reply: AppendReply): void {
  const { leading, log } = turn.state;
  const progress = leading?.progress[from];
  if (progress === undefined || reply.matchIndex > lastIndexOf(log)) return;
  acknowledge(progress, reply.matchIndex, turn.nowMs);
}

/**
 * Handles a failed consistency check by skipping whole terms on both sides (end of §5.3), so that
 * divergent logs need a few messages instead of one per entry.
 */
export function onAppendRefusal(turn: Turn, from: NodeId, refusal: AppendRefusal): void {
  const { leading, log } = turn.state;
  const progress = leading?.progress[from];
  if (progress === undefined || progress.mode === 'snapshot') return;
  const { previousIndex, hintIndex, hintTerm } = refusal;
  const isStale =
    previousIndex <= progress.matchIndex ||
    (progress.mode === 'probe' && previousIndex !== progress.nextIndex - 1);
  if (isStale) return;
  // Always go back at least one entry, so that a follower behind the base eventually gets a
  // snapshot.
  const nextIndex = Math.min(lastIndexWithTermUpTo(log, hintIndex, hintTerm) + 1, previousIndex);
  probeFrom(progress, nextIndex);
}
