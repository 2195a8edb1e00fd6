import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { Reply } from '../../../core/protocol/protocol.ts';
import type { ConsensusEffect, ConsensusSnapshot } from '../consensus.ts';
import { lastIndexOf } from './log.ts';
import type { Append, RaftMessage } from './messages.ts';
import { createRecords } from './records.ts';
import type { RaftState } from './state.ts';

export type RaftEffect = ConsensusEffect<RaftMessage>;

/**
 * The context of one step: the state, the time and the effects collected so far. Handlers add to
 * it, and `finishStep` orders the effects so that each write precedes everything that depends on it.
 */
export interface StepContext {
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
export function createStepContext(state: RaftState, nowMs: number): StepContext {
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
export function send(context: StepContext, to: NodeId, message: RaftMessage): void {
  context.state.counters.messagesSent += 1;
  context.late.push({ kind: 'send', to, message });
}

/** Sends a message immediately. Use only for messages that stay true if pending writes are lost. */
export function sendEarly(context: StepContext, to: NodeId, message: RaftMessage): void {
  context.state.counters.messagesSent += 1;
  context.early.push({ kind: 'send', to, message, early: true });
}

/** Rejects a request, naming the leader if it is known. */
export function reject(
  context: StepContext,
  id: number,
  reason: 'not-leader' | 'overloaded',
): void {
  const { leader, counters } = context.state;
  counters.rejected += 1;
  context.early.push(
    leader === undefined
      ? { kind: 'rejected', id, reason }
      : { kind: 'rejected', id, reason, leader },
  );
}

/** Completes an administrative request. */
export function completeAdminRequest(context: StepContext, id: number, reply: Reply): void {
  context.early.push({ kind: 'administered', id, reply });
}

/** Rejects an administrative request that definitely had no effect. */
export function rejectAdminRequest(
  context: StepContext,
  id: number,
  reason: 'under-way' | 'impossible' | 'gave-up',
): void {
  completeAdminRequest(context, id, { kind: 'refused', reason });
}

/** Records that the log has unwritten entries from `index` on. */
export function markUnwritten(context: StepContext, index: number): void {
  const { disk } = context.state;
  disk.unwrittenFrom = Math.min(disk.unwrittenFrom, index);
  disk.durableIndex = Math.min(disk.durableIndex, index - 1);
  for (const write of disk.pending) write.lastIndex = Math.min(write.lastIndex, index - 1);
}

/**
 * Ends a step and returns the effects collected so far, without writing to disk. Writing and
 * replication are deferred to the next leader step, which batches them with other requests.
 */
export function deferFlush({ early, late }: StepContext): RaftEffect[] {
  return late.length === 0 ? early : [...early, ...late];
}

/** Ends the step and returns its effects, in the order in which the host must execute them. */
export function finishStep(context: StepContext): RaftEffect[] {
  const effects = context.early;
  write(context, effects);
  for (const effect of context.late) effects.push(effect);
  if (context.compaction !== undefined && context.restores) {
    effects.push({ kind: 'restore', snapshot: context.compaction });
  }
  apply(context.state, effects);
  return effects;
}

function write(context: StepContext, effects: RaftEffect[]): void {
  const { state, compaction } = context;
  const { disk } = state;
  if (compaction !== undefined) {
    const records = createRecords(state, { hard: true, from: compaction.index + 1 });
    effects.push({ kind: 'compact', snapshot: compaction, records });
  } else {
    const records = createRecords(state, { hard: context.hardChanged, from: disk.unwrittenFrom });
    if (records.length === 0) return;
    effects.push({ kind: 'persist', records });
  }
  disk.written += 1;
  disk.unwrittenFrom = Infinity;
  if (context.hardChanged) disk.hardNumber = disk.written;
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
