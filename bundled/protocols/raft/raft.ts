import type { Administration, ProtocolStatus } from '../../../core/protocol/protocol.ts';
import type { Consensus, ConsensusInput, ConsensusOptions } from '../consensus.ts';
import { initialMembers } from '../members.ts';
import { onMembers } from './member-change.ts';
import { readRaftSettings } from './settings.ts';
import { zeroCounters } from './counters.ts';
import { mayBeElected, onPersistedVote, startElection } from './election.ts';
import { onTransfer } from './leadership-transfer.ts';
import { onCompact } from './install-snapshot.ts';
import { isRaftMessage } from './is-message.ts';
import { runLeader, nextLeaderTimerMs, onLeaderTick } from './leadership.ts';
import { activeConfiguration, lastIndexOf } from './log.ts';
import type { RaftMessage } from './messages.ts';
import { onRead } from './reads.ts';
import { receive } from './receive.ts';
import { recover } from './records.ts';
import { onPropose } from './replication.ts';
import { randomizeElectionTimeout } from './election-timeout.ts';
import type { RaftState } from './state.ts';
import {
  type RaftEffect,
  type StepContext,
  createStepContext,
  finishStep,
  deferFlush,
} from './step-context.ts';

/**
 * Raft (Ongaro & Ousterhout, "In Search of an Understandable Consensus Algorithm", 2014; § alone
 * refers to it) with the extensions of Ongaro's dissertation: PreVote, CheckQuorum, ReadIndex and
 * lease reads, pipelining, and the leader's disk write in parallel with replication.
 */
export const raft: Consensus<RaftState, RaftMessage> = {
  name: 'raft',
  init,
  step,
  wakeAt,
  status,
  counters: ({ counters }) => ({ ...counters }),
  standing: ({ role, term, leader }) => ({ role: publicRole(role), term, leader }),
  isMessage: isRaftMessage,
};

function init(options: ConsensusOptions): RaftState {
  const { self, nodes, durable, seed, nowMs } = options;
  const { term, vote, log } = recover(durable, { members: initialMembers(options) });
  const index = durable.snapshot?.index ?? 0;
  const lastIndex = lastIndexOf(log);
  const state: RaftState = {
    self,
    peers: nodes.filter((id) => id !== self),
    settings: readRaftSettings(options.settings),
    seed,
    draws: 0,
    role: 'follower',
    term,
    vote,
    leader: undefined,
    log,
    snapshot: durable.snapshot,
    commitIndex: index,
    appliedIndex: index,
    disk: {
      written: 0,
      synced: 0,
      hardNumber: 0,
      durableIndex: lastIndex,
      pending: [],
      unwrittenFrom: Infinity,
    },
    // With leases, startup counts as contact with a leader: see `hasCurrentLeader`.
    electionDueMs: nowMs,
    electionTimeoutMs: 0,
    heardMs: nowMs,
    votes: {},
    incoming: undefined,
    leading: undefined,
    counters: zeroCounters(),
  };
  randomizeElectionTimeout(state);
  state.electionDueMs = nowMs + state.electionTimeoutMs;
  return state;
}

function step(state: RaftState, input: ConsensusInput<RaftMessage>, nowMs: number): RaftEffect[] {
  const context = createStepContext(state, nowMs);
  handleInput(context, input);
  if (state.leading === undefined) return finishStep(context);
  // Proposals and reads that arrive together share one write and one message per follower.
  if (input.kind === 'propose' || input.kind === 'read') return deferFlush(context);
  runLeader(context, state.leading);
  return finishStep(context);
}

function handleInput(context: StepContext, input: ConsensusInput<RaftMessage>): void {
  switch (input.kind) {
    case 'tick':
      onTick(context);
      return;
    case 'message':
      receive(context, input.from, input.message);
      return;
    case 'propose':
      onPropose(context, input.id, input.command);
      return;
    case 'read':
      onRead(context, input.id);
      return;
    case 'administer':
      onAdminister(context, input.id, input.request);
      return;
    case 'persisted':
      onPersisted(context.state.disk, input.number);
      onPersistedVote(context);
      return;
    case 'compact':
      onCompact(context, input.index, input.machine);
  }
}

function onTick(context: StepContext): void {
  const { state, nowMs } = context;
  const { leading, electionDueMs } = state;
  // This tick was requested only to flush deferred work. Timers request separate ticks.
  if (leading?.hasDeferredWork === true) return;
  if (leading !== undefined) onLeaderTick(context, leading);
  else if (nowMs < electionDueMs) return;
  else if (mayBeElected(state)) startElection(context);
  // A non-member never campaigns, but forgets a leader that has gone silent.
  else state.leader = undefined;
}

function wakeAt(state: RaftState): number {
  if (state.leading !== undefined) return nextLeaderTimerMs(state, state.leading);
  return state.leader === undefined && !mayBeElected(state) ? Infinity : state.electionDueMs;
}

function onAdminister(context: StepContext, id: number, request: Administration): void {
  if (request.op === 'members') onMembers(context, id, request.nodes);
  else onTransfer(context, id, request.to);
}

/** Advances the durable index to cover the completed writes, except for entries truncated since. */
export function onPersisted(disk: Omit<RaftState['disk'], 'hardNumber'>, number: number): void {
  disk.synced = Math.max(disk.synced, number);
  for (let first = disk.pending[0]; first !== undefined; first = disk.pending[0]) {
    if (first.number > number) return;
    disk.durableIndex = Math.max(disk.durableIndex, first.lastIndex);
    disk.pending.shift();
  }
}

function status(state: RaftState): ProtocolStatus {
  const { term, leader, log, commitIndex, appliedIndex } = state;
  const role = publicRole(state.role);
  const { members } = activeConfiguration(log).configuration;
  if (leader === undefined) return { role, term, members, commitIndex, appliedIndex };
  return { role, term, members, commitIndex, appliedIndex, leader };
}

function publicRole(role: RaftState['role']): ProtocolStatus['role'] {
  return role === 'pre-candidate' ? 'candidate' : role;
}
