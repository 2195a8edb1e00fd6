import type { NodeId } from '../../../core/node-id.ts';
import type { Reply } from '../../../core/protocol.ts';
import type { ConsensusEffect, ConsensusSnapshot } from '../consensus.ts';
import { lastIndexOf } from './log.ts';
import type { Append, RaftMessage } from './messages.ts';
import { createRecords } from './records.ts';
import type { RaftState } from './state.ts';

export type RaftEffect = ConsensusEffect<RaftMessage>;

/**
 * The context of one step: the state, the time and the effects collected so far. Handlers add to
 * it, and `endTurn` orders the effects so that each write precedes everything that depends on it.
 */
export interface Turn {
  readonly state: RaftState;
  readonly nowMs: number;
  /** Effects that do not depend on this node's disk. */
  readonly early: RaftEffect[];
  /** Effects that must wait for this step's write. */
  readonly late: RaftEffect[];
  /** Whether the term or the vote changed. */
  hardChanged: boolean;
  /** A new snapshot to write. */
  compaction: ConsensusSnapshot | undefined;
  /** Whether that snapshot came from the leader and replaces the state machine's state. */
  restores: boolean;
  /**
   * The last append sent. Followers at the same index share the object, so that hosts encode it
   * once.
   */
  append: Append | undefined;
}

/** Creates the context that collects the effects of one step. */
export function beginTurn(state: RaftState, nowMs: number): Turn {
  return {
    state,
    nowMs,
    early: [],
    late: [],
    hardChanged: false,
    compaction: undefined,
    restores: false,
    append: undefined,
  };
}

/** Sends a message once all writes so far, including this step's, are durable. */
export function send(turn: Turn, to: NodeId, message: RaftMessage): void {
  turn.state.counters.messagesSent += 1;
  turn.late.push({ kind: 'send', to, message });
}

/** Sends a message immediately. Use only for messages that stay true if pending writes are lost. */
export function sendEarly(turn: Turn, to: NodeId, message: RaftMessage): void {
  turn.state.counters.messagesSent += 1;
  turn.early.push({ kind: 'send', to, message, early: true });
}

/** Rejects a request, naming the leader if it is known. */
export function reject(turn: Turn, id: number, reason: 'not-leader' | 'overloaded'): void {
  const { leader, counters } = turn.state;
  counters.rejected += 1;
  turn.early.push({ kind: 'rejected', id, reason, ...(leader === undefined ? {} : { leader }) });
}

/** Completes an administrative request. */
export function completeAdminRequest(turn: Turn, id: number, reply: Reply): void {
  turn.early.push({ kind: 'administered', id, reply });
}

/** Rejects an administrative request that definitely had no effect. */
export function rejectAdminRequest(
  turn: Turn,
  id: number,
  reason: 'under-way' | 'impossible' | 'gave-up',
): void {
  completeAdminRequest(turn, id, { kind: 'refused', reason });
}

/** Records that the log has unwritten entries from `index` on. */
export function markUnwritten(turn: Turn, index: number): void {
  const { disk } = turn.state;
  disk.unwrittenFrom = Math.min(disk.unwrittenFrom, index);
  disk.durableIndex = Math.min(disk.durableIndex, index - 1);
  for (const write of disk.pending) write.lastIndex = Math.min(write.lastIndex, index - 1);
}

/**
 * Ends a step and returns the effects collected so far, without writing to disk. Writing and
 * replication are deferred to the next leader step, which batches them with other requests.
 */
export function deferFlush({ early, late }: Turn): RaftEffect[] {
  return late.length === 0 ? early : [...early, ...late];
}

/** Ends the step and returns its effects, in the order in which the host must execute them. */
export function endTurn(turn: Turn): RaftEffect[] {
  const effects = turn.early;
  write(turn, effects);
  for (const effect of turn.late) effects.push(effect);
  if (turn.compaction !== undefined && turn.restores) {
    effects.push({ kind: 'restore', snapshot: turn.compaction });
  }
  apply(turn.state, effects);
  return effects;
}

function write(turn: Turn, effects: RaftEffect[]): void {
  const { state, compaction } = turn;
  const { disk } = state;
  if (compaction !== undefined) {
    const records = createRecords(state, { hard: true, from: compaction.index + 1 });
    effects.push({ kind: 'compact', snapshot: compaction, records });
  } else {
    const records = createRecords(state, { hard: turn.hardChanged, from: disk.unwrittenFrom });
    if (records.length === 0) return;
    effects.push({ kind: 'persist', records });
  }
  disk.written += 1;
  disk.unwrittenFrom = Infinity;
  if (turn.hardChanged) disk.hardNumber = disk.written;
  disk.pending.push({ number: disk.written, lastIndex: lastIndexOf(state.log) });
}

/** Emits the entries that are committed but not yet applied (§5.3). */
function apply(state: RaftState, effects: RaftEffect[]): void {
  const { log, commitIndex, appliedIndex } = state;
  if (appliedIndex >= commitIndex) return;
  const entries = [];
  for (let index = appliedIndex + 1; index <= commitIndex; index++) {
    const entry = log.entries[index - log.baseIndex - 1];
    if (entry === undefined) throw new Error(`expected committed entry ${index} in the log`);
    entries.push({ index, term: entry.term, command: entry.command });
  }
  state.appliedIndex = commitIndex;
  effects.push({ kind: 'apply', entries });
}
