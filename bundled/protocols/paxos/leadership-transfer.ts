import type { NodeId } from '../../../core/cluster/node-id.ts';
import { compareBallots } from './ballot.ts';
import { prepareImmediately } from './election.ts';
import { learnChosenPrefix } from './learner.ts';
import { activeConfiguration } from './membership.ts';
import type { MessageOf } from './messages.ts';
import { followLeader, stepDown } from './roles.ts';
import type { Leading } from './leading.ts';
import type { PaxosState } from './state.ts';
import {
  type StepContext,
  completeAdminRequest,
  rejectAdminRequest,
  rejectAsFollower,
  sendEarly,
} from './step-context.ts';

/**
 * Starts a leadership transfer: the leader stops proposing, and the target runs phase 1
 * immediately. Unlike in Raft (Ongaro's dissertation §3.10), the target need not catch up first,
 * because phase 1 recovers everything. If it is not leader after an election timeout, the transfer
 * is aborted.
 */
export function onTransfer(context: StepContext, id: number, to: NodeId): void {
  const { state, nowMs } = context;
  const { role, self, settings } = state;
  if (role.kind !== 'leading') rejectAsFollower(context, id);
  else if (to === self) completeAdminRequest(context, id, { kind: 'ok', value: null });
  else if (!activeConfiguration(state).members.includes(to))
    rejectAdminRequest(context, id, 'impossible');
  else if (role.change !== undefined || role.handover !== undefined) {
    rejectAdminRequest(context, id, 'under-way');
  } else {
    role.handover = { id, to, deadlineMs: nowMs + settings.electionMs };
    sendTakeOver(context, role, to);
  }
}

/** Aborts an overdue transfer. The outcome is unknown, because the message may still arrive. */
export function abortOverdueHandover(context: StepContext, role: Leading): void {
  const { handover } = role;
  if (handover === undefined || context.nowMs < handover.deadlineMs) return;
  role.handover = undefined;
  const reason = `${handover.to} was asked to lead and has not done so in time`;
  completeAdminRequest(context, handover.id, { kind: 'unknown', reason });
}

/**
 * Hands over and steps down if this leader has been removed. It keeps leading until a quorum of the
 * new members knows that their configuration is active.
 */
export function stepDownIfRemoved(context: StepContext, role: Leading): void {
  const { state } = context;
  if (activeConfiguration(state).members.includes(state.self) || !isKnownActive(state, role))
    return;
  const [first] = [...activeConfiguration(state).members].sort(
    (one, other) => (role.known[other] ?? 0) - (role.known[one] ?? 0),
  );
  if (first !== undefined) sendTakeOver(context, role, first);
  stepDown(context);
}

/**
 * Returns whether a quorum of the active members knows its configuration, and could continue
 * without any other node.
 */
export function isKnownActive(state: PaxosState, { known }: Leading): boolean {
  const { members, quorum, from } = activeConfiguration(state);
  const knows = (node: NodeId): boolean => node === state.self || (known[node] ?? 0) >= from - 1;
  return members.filter(knows).length >= quorum;
}

/**
 * Steps down and tells the members how many log slots this non-member knows to be chosen; used when
 * there is no leader. They may not know that they are members if their leader failed before telling
 * them.
 */
export function notifyMembers(context: StepContext): void {
  const { state } = context;
  stepDown(context);
  if (state.chosen === 0) return;
  for (const node of activeConfiguration(state).members) {
    sendEarly(context, node, { kind: 'knows', chosen: state.chosen });
  }
}

/**
 * Handles a leadership transfer: the leader has released its lease, so phase 1 can start
 * immediately.
 */
export function onTakeOver(
  context: StepContext,
  from: NodeId,
  message: MessageOf<'take-over'>,
): void {
  const { state } = context;
  const { ballot, chosen } = message;
  if (compareBallots(ballot, state.promised) < 0) return;
  followLeader(context, from, ballot);
  learnChosenPrefix(context, ballot, chosen);
  prepareImmediately(context, ballot);
}

/**
 * Invalidates the lease for the rest of the ballot: whenever the message arrives, acceptors will
 * promise the target.
 */
function sendTakeOver(context: StepContext, role: Leading, to: NodeId): void {
  const { state } = context;
  role.isLeaseBroken = true;
  state.counters.handovers += 1;
  sendEarly(context, to, { kind: 'take-over', ballot: role.ballot, chosen: state.chosen });
}
