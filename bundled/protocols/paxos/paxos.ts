import type { Administration, ProtocolStatus, RoleInfo } from '../../../core/protocol/protocol.ts';
import type { Consensus, ConsensusInput } from '../consensus.ts';
import { onAcceptPersisted } from './batches.ts';
import { advanceChange, abortOverdueChange, onMembers } from './member-change.ts';
import { onPromisePersisted, resendWhenDue, startElection } from './election.ts';
import { enterConfigurations } from './enter-configuration.ts';
import {
  notifyMembers,
  abortOverdueHandover,
  stepDownIfRemoved,
  onTransfer,
} from './leadership-transfer.ts';
import { isPaxosMessage } from './is-message.ts';
import type { Leading } from './leading.ts';
import { applyChosen, retryCatchUp } from './learner.ts';
import { activeConfiguration } from './membership.ts';
import type { PaxosMessage } from './messages.ts';
import { flushDeferredWork, onLeaderTick, onPropose } from './proposer.ts';
import { onRead } from './reads.ts';
import { receive } from './receive.ts';
import { randomizeElectionTimeout } from './election-timeout.ts';
import { mayBeElected } from './roles.ts';
import { onCompact } from './snapshot.ts';
import { type PaxosState, initialState } from './state.ts';
import type { StepContext } from './step-context.ts';

/**
 * Multi-Paxos (Lamport, Paxos Made Simple, 2001, §3): each ballot's leader runs phase 1 once for
 * all slots, then phase 2 for each batch. See the README in this directory.
 */
export const paxos: Consensus<PaxosState, PaxosMessage> = {
  name: 'paxos',
  init(options) {
    const state = initialState(options);
    randomizeElectionTimeout(state, options.nowMs);
    return state;
  },
  step(state, input, nowMs) {
    const context: StepContext = { state, effects: [], nowMs };
    handleInput(context, input);
    if (state.role.kind === 'leading') {
      if (input.kind === 'propose' || input.kind === 'read') return context.effects;
      runLeader(context, state.role);
    }
    // A restarted node applies its recovered chosen prefix in its first step.
    applyChosen(context);
    return context.effects;
  },
  wakeAt,
  status,
  counters: ({ counters }) => ({ ...counters }),
  standing,
  isMessage: isPaxosMessage,
};

function handleInput(context: StepContext, input: ConsensusInput<PaxosMessage>): void {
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
      onPersisted(context, input.number);
      return;
    case 'compact':
      onCompact(context, input.index, input.machine);
  }
}

function onTick(context: StepContext): void {
  const { state, nowMs } = context;
  const { role } = state;
  if (role.kind === 'leading') {
    // This tick was requested only to flush deferred work. Timers request separate ticks.
    if (!role.hasDeferredWork) onLeaderTick(context, role);
    return;
  }
  retryCatchUp(context);
  if (nowMs >= state.deadlineMs) onTimeout(context);
  else if (role.kind !== 'following') resendWhenDue(context, role);
}

function onTimeout(context: StepContext): void {
  if (mayBeElected(context.state)) startElection(context);
  else notifyMembers(context);
}

/**
 * Does the leader's pending work at the end of a step: deferred requests, membership changes and
 * transfers.
 */
function runLeader(context: StepContext, role: Leading): void {
  flushDeferredWork(context, role);
  enterConfigurations(context, role);
  advanceChange(context, role);
  abortOverdueChange(context, role);
  abortOverdueHandover(context, role);
  stepDownIfRemoved(context, role);
}

function onAdminister(context: StepContext, id: number, request: Administration): void {
  if (request.op === 'members') onMembers(context, id, request.nodes);
  else onTransfer(context, id, request.to);
}

function onPersisted(context: StepContext, number: number): void {
  const { role } = context.state;
  if (role.kind === 'preparing') onPromisePersisted(context, role, number);
  else if (role.kind === 'leading') onAcceptPersisted(context, role, number);
}

function wakeAt(state: PaxosState): number {
  const { role } = state;
  if (state.applied < state.chosen) return -Infinity;
  if (role.kind === 'leading') return role.hasDeferredWork ? -Infinity : role.heartbeatAtMs;
  const retryAtMs = state.catchUp?.retryAtMs ?? Infinity;
  const resendAtMs = role.kind === 'following' ? Infinity : role.resendAtMs;
  return Math.min(state.deadlineMs, retryAtMs, resendAtMs);
}

function standing({ role, promised, leader }: PaxosState): RoleInfo {
  const term = 'ballot' in role ? role.ballot.round : promised.round;
  return { role: roleNames[role.kind], term, leader };
}

function status(state: PaxosState): ProtocolStatus {
  const { role, term, leader } = standing(state);
  const { chosen: commitIndex, applied: appliedIndex } = state;
  const { members } = activeConfiguration(state);
  const known = { role, term, members, commitIndex, appliedIndex };
  return leader === undefined ? known : { ...known, leader };
}

const roleNames = {
  following: 'follower',
  probing: 'candidate',
  preparing: 'candidate',
  leading: 'leader',
} as const;
