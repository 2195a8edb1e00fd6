import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { ConsensusEffect, ConsensusSnapshot } from '../consensus.ts';
import type { Topology } from './topology.ts';
import { entryAt, lastIndexOf } from './log.ts';
import type { ViewMessage } from './messages.ts';
import { createRecords } from './records.ts';
import type { ViewState } from './state.ts';

export type ViewEffect = ConsensusEffect<ViewMessage>;

/** The context of one call of `step`. `finishStep` puts its effects in a safe order. */
export interface StepContext {
  readonly topology: Topology;
  readonly state: ViewState;
  readonly nowMs: number;
  /** The effects of the view register, in their original order. */
  readonly register: ViewEffect[];
  /** Effects that do not depend on this node's disk. */
  readonly early: ViewEffect[];
  /** Effects that wait for this step's writes. */
  readonly late: ViewEffect[];
  hasEntered: boolean;
  /** A new snapshot to write. */
  compaction: ConsensusSnapshot | undefined;
  /**
   * Whether the snapshot replaces the state machine's state, and if so, whether it rolls back
   * applied entries.
   */
  restores: 'no' | 'forward' | 'back';
}

/** Creates the context that collects the effects of one protocol step. */
export function createStepContext(
  topology: Topology,
  state: ViewState,
  nowMs: number,
): StepContext {
  return {
    topology,
    state,
    nowMs,
    register: [],
    early: [],
    late: [],
    hasEntered: false,
    compaction: undefined,
    restores: 'no',
  };
}

/** Sends a message once all writes so far, including this step's, are durable. */
export function send(context: StepContext, to: NodeId, message: ViewMessage): void {
  context.state.counters.messagesSent += 1;
  context.late.push({ kind: 'send', to, message });
}

/** Sends a message immediately. Use only for messages that do not depend on this node's disk. */
export function sendEarly(context: StepContext, to: NodeId, message: ViewMessage): void {
  context.state.counters.messagesSent += 1;
  context.early.push({ kind: 'send', to, message, early: true });
}

/** Rejects a request, with a hint to retry at the primary or at `to`. */
export function reject(
  context: StepContext,
  id: number,
  reason: 'not-leader' | 'overloaded',
  to?: NodeId,
): void {
  const { view, counters } = context.state;
  const [leader = to] = view.members;
  counters.rejected += 1;
  const known = leader === undefined ? {} : { leader };
  context.early.push({
    kind: 'rejected',
    id,
    reason,
    ...known,
    ...(to === undefined ? {} : { to }),
  });
}

/** Records that the log has unwritten entries from this index on. */
export function markUnwritten({ disk }: ViewState, index: number): void {
  disk.unwrittenFrom = Math.min(disk.unwrittenFrom, index);
  disk.durableIndex = Math.min(disk.durableIndex, index - 1);
  for (const write of disk.pending) write.lastIndex = Math.min(write.lastIndex, index - 1);
}

/** Returns the step's effects in the order in which they must be executed. */
export function finishStep(context: StepContext): ViewEffect[] {
  const { early, register, late, compaction, state } = context;
  const effects = register.length === 0 ? early : [...early, ...register];
  write(context, effects);
  for (const effect of late) effects.push(effect);
  if (compaction !== undefined && context.restores !== 'no') {
    const isBack = context.restores === 'back';
    effects.push({ kind: 'restore', snapshot: compaction, ...(isBack ? { isBack } : {}) });
  }
  apply(state, effects);
  return effects;
}

function write({ state, compaction, hasEntered }: StepContext, effects: ViewEffect[]): void {
  const { disk, log } = state;
  if (compaction !== undefined) {
    const records = createRecords(state, { isWhole: true, from: compaction.index + 1 });
    effects.push({ kind: 'compact', snapshot: compaction, records });
  } else {
    const records = createRecords(state, { isWhole: false, hasEntered, from: disk.unwrittenFrom });
    if (records.length === 0) return;
    effects.push({ kind: 'persist', records });
  }
  disk.written += 1;
  disk.unwrittenFrom = Infinity;
  disk.pending.push({ number: disk.written, lastIndex: lastIndexOf(log) });
}

/** Emits the committed entries that have not been applied yet. */
function apply(state: ViewState, effects: ViewEffect[]): void {
  const { log, commitIndex, appliedIndex } = state;
  if (appliedIndex >= commitIndex) return;
  const entries = [];
  for (let index = appliedIndex + 1; index <= commitIndex; index++) {
    const entry = entryAt(log, index);
    if (entry === undefined) throw new Error(`expected committed entry ${index} in the log`);
    entries.push({ index, term: entry.view, command: entry.command });
  }
  state.appliedIndex = commitIndex;
  effects.push({ kind: 'apply', entries });
}
