import type { NodeId } from '../../../core/cluster/node-id.ts';
import { advanceChosenPrefix, continueCatchUp } from './learner.ts';
import { listSnapshotConfigurations, configuration, forgetConfigurations } from './membership.ts';
import type { MessageOf } from './messages.ts';
import { createRecords } from './records.ts';
import { compactThrough } from './slot-log.ts';
import type { IncomingSnapshot, PaxosSnapshot, PaxosState } from './state.ts';
import type { StepContext } from './step-context.ts';

/**
 * Replaces the slots up to `index` with a state machine snapshot (Paxos Made Live §5.5). The only
 * Paxos metadata that it needs is the membership.
 */
export function onCompact(context: StepContext, index: number, machine: string): void {
  const { state } = context;
  if (index <= state.log.base) return;
  if (index > state.applied) {
    throw new Error(`expected a snapshot of at most slot ${state.applied}, got ${index}`);
  }
  replaceLog(context, { index, meta: listSnapshotConfigurations(state, index), machine });
}

/** Collects a snapshot's chunks in order from one sender, and installs it when complete. */
export function onSnapshot(
  context: StepContext,
  from: NodeId,
  message: MessageOf<'snapshot'>,
): void {
  const { state } = context;
  if (state.role.kind === 'leading' || message.index <= state.chosen) return;
  if (!coversNext(message, state.settings.alpha)) return;
  const incoming = addChunk(state, from, message);
  if (incoming === undefined) return;
  if (incoming.received === incoming.total) install(context, incoming);
  continueCatchUp(context);
}

/** A snapshot is usable only if it includes the configuration of the next slot. */
function coversNext({ members: [first], index }: MessageOf<'snapshot'>, alpha: number): boolean {
  return first !== undefined && configuration(first, alpha).from <= index + 1;
}

/**
 * Adds a chunk. Returns undefined if it is out of order; the next request names the missing offset.
 */
function addChunk(
  state: PaxosState,
  from: NodeId,
  { index, offset, total, bytes, members }: MessageOf<'snapshot'>,
): IncomingSnapshot | undefined {
  const before = state.incoming;
  const goesOn = before?.from === from && before.index === index && before.total === total;
  if (!goesOn && offset === 0) {
    state.incoming = { from, index, total, members, parts: [], received: 0 };
  }
  const { incoming } = state;
  if (incoming?.from !== from || incoming.index !== index || incoming.received !== offset) {
    return undefined;
  }
  incoming.parts.push(bytes);
  incoming.received += bytes.length;
  return incoming;
}

function install(context: StepContext, { index, parts, members }: IncomingSnapshot): void {
  const { state, effects } = context;
  const snapshot = { index, meta: members, machine: parts.join('') };
  state.incoming = undefined;
  state.chosen = index;
  state.configurations = members.map((each) => configuration(each, state.settings.alpha));
  state.applied = index;
  state.counters.snapshotsInstalled += 1;
  replaceLog(context, snapshot);
  effects.push({ kind: 'restore', snapshot });
  advanceChosenPrefix(context);
}

function replaceLog({ state, effects }: StepContext, snapshot: PaxosSnapshot): void {
  compactThrough(state.log, snapshot.index);
  forgetConfigurations(state, snapshot.index);
  state.snapshot = snapshot;
  state.persists += 1;
  effects.push({ kind: 'compact', snapshot, records: createRecords(state) });
}
