import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { Command } from '../consensus.ts';
import { batchAt } from './batch.ts';
import type { Configuration } from './membership.ts';
import { appendAt, lastIndexOf, lastIndexWithTermUpTo, termAt } from './log.ts';
import type { Append, AppendRefusal, AppendReply } from './messages.ts';
import { type Progress, acknowledge, probeFrom } from './progress.ts';
import { beginTransfer, sendChunk } from './send-snapshot.ts';
import { type StepContext, markUnwritten, reject, sendEarly } from './step-context.ts';

/**
 * Appends a client's command, unless this node is not the leader or has too many uncommitted
 * entries.
 */
export function onPropose(context: StepContext, id: number, command: Command): void {
  const { state } = context;
  const { log, term, settings } = state;
  if (state.leading?.handover !== undefined) reject(context, id, 'not-leader');
  else if (state.leading === undefined) reject(context, id, 'not-leader');
  else if (lastIndexOf(log) - state.commitIndex >= settings.maxUncommitted) {
    reject(context, id, 'overloaded');
  } else {
    state.counters.proposals += 1;
    state.leading.hasDeferredWork = true;
    context.early.push({ kind: 'proposed', id, index: appendAsLeader(context, command), term });
  }
}

/** Appends an entry of the leader's term and returns its index. */
export function appendAsLeader(
  context: StepContext,
  command: Command,
  configuration?: Configuration,
): number {
  const { log, term } = context.state;
  const index = lastIndexOf(log) + 1;
  appendAt(log, index, [
    configuration === undefined ? { term, command } : { term, command, configuration },
  ]);
  markUnwritten(context, index);
  return index;
}

/**
 * Sends a follower the entries or the snapshot chunk that it needs next, as far as flow control
 * allows.
 */
export function replicate(context: StepContext, to: NodeId, progress: Progress): void {
  const { log, settings } = context.state;
  if (progress.mode === 'probe' && !progress.probing) {
    progress.probing = true;
    progress.lastProgressMs = context.nowMs;
    sendAppend(context, to, progress);
  }
  while (
    progress.mode === 'replicate' &&
    progress.nextIndex <= lastIndexOf(log) &&
    progress.inflight.length < settings.maxInflight
  ) {
    if (progress.inflight.length === 0) progress.lastProgressMs = context.nowMs;
    const sent = sendAppend(context, to, progress);
    progress.nextIndex += sent;
    if (sent > 0) progress.inflight.push(progress.nextIndex - 1);
  }
  if (progress.mode === 'snapshot') sendChunk(context, to, progress);
}

/**
 * Sends one AppendEntries and returns the number of entries. It may be sent before the leader has
 * synced them (dissertation §10.2.1), because it only states what this term's leader proposes.
 */
function sendAppend(context: StepContext, to: NodeId, progress: Progress): number {
  const { log, commitIndex, counters, snapshot } = context.state;
  const previousIndex = progress.nextIndex - 1;
  const previousTerm = termAt(log, previousIndex);
  if (previousTerm === undefined && snapshot !== undefined) {
    beginTransfer(context, progress, snapshot);
    return 0;
  }
  if (previousTerm === undefined) throw new Error(`expected entry ${previousIndex} or a snapshot`);
  const append =
    context.append?.previousIndex === previousIndex
      ? context.append
      : createAppend(context, previousIndex, previousTerm);
  context.append = append;
  const { entries } = append;
  counters.appendsSent += 1;
  counters.entriesSent += entries.length;
  const known = Math.min(commitIndex, previousIndex + entries.length);
  progress.sentCommitIndex = Math.max(progress.sentCommitIndex, known);
  sendEarly(context, to, append);
  return entries.length;
}

function createAppend({ state }: StepContext, previousIndex: number, previousTerm: number): Append {
  const { log, settings, term, commitIndex } = state;
  const entries = batchAt(log, previousIndex + 1, settings);
  return { kind: 'append', term, previousIndex, previousTerm, entries, commitIndex };
}

/** Advances a follower's match index after a successful append. */
export function onAppendReply(context: StepContext, from: NodeId, reply: AppendReply): void {
  const { leading, log } = context.state;
  const progress = leading?.progress[from];
  if (progress === undefined || reply.matchIndex > lastIndexOf(log)) return;
  acknowledge(progress, reply.matchIndex, context.nowMs);
}

/**
 * Handles a failed consistency check by skipping whole terms on both sides (end of §5.3), so that
 * divergent logs need a few messages instead of one per entry.
 */
export function onAppendRefusal(context: StepContext, from: NodeId, refusal: AppendRefusal): void {
  const { leading, log } = context.state;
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
