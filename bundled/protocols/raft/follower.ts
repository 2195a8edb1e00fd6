import type { NodeId } from '../../../core/cluster/node-id.ts';
import {
  type Entry,
  type RaftLog,
  appendAt,
  lastIndexOf,
  lastIndexWithTermUpTo,
  termAt,
} from './log.ts';
import type { Append } from './messages.ts';
import type { RaftState } from './state.ts';
import { type StepContext, markUnwritten, send } from './step-context.ts';

/**
 * Handles AppendEntries (§5.3). The reply is sent once the entries are durable. It acknowledges
 * only the entries of this message, because later ones may come from a deposed leader.
 */
export function onAppend(context: StepContext, from: NodeId, append: Append): void {
  const { state } = context;
  const { log, term, counters } = state;
  const { previousIndex, previousTerm, entries } = append;
  if (previousIndex >= log.baseIndex && termAt(log, previousIndex) !== previousTerm) {
    counters.appendsRefused += 1;
    const hintIndex = lastIndexWithTermUpTo(log, previousIndex, previousTerm);
    const hintTerm = termAt(log, hintIndex) ?? 0;
    send(context, from, { kind: 'append-refusal', term, previousIndex, hintIndex, hintTerm });
    return;
  }
  const matchIndex = previousIndex + entries.length;
  const skipped = countKnown(log, previousIndex, entries);
  if (skipped < entries.length) {
    const index = previousIndex + skipped + 1;
    if (index <= state.commitIndex) {
      // A leader never conflicts with committed entries (§5.4.3), so the message is invalid.
      counters.messagesIgnored += 1;
      return;
    }
    if (index <= lastIndexOf(log)) counters.truncations += 1;
    counters.entriesAppended += entries.length - skipped;
    appendAt(log, index, skipped === 0 ? entries : entries.slice(skipped));
    markUnwritten(context, index);
  }
  advanceCommitIndex(state, Math.min(append.commitIndex, matchIndex));
  send(context, from, { kind: 'append-reply', term, matchIndex });
}

/**
 * Counts the leading entries that are already in the log or compacted. They and the entries after
 * them are kept: a delayed message must not truncate what a later one appended.
 */
function countKnown(log: RaftLog, previousIndex: number, entries: readonly Entry[]): number {
  let known = Math.max(0, Math.min(log.baseIndex - previousIndex, entries.length));
  while (
    known < entries.length &&
    termAt(log, previousIndex + known + 1) === entries[known]?.term
  ) {
    known += 1;
  }
  return known;
}

/** Advances the commit index. The log must be known to match the leader's up to `index`. */
export function advanceCommitIndex(state: RaftState, index: number): void {
  const known = Math.min(index, lastIndexOf(state.log));
  state.commitIndex = Math.max(state.commitIndex, known);
}
