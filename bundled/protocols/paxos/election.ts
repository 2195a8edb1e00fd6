import type { NodeId } from '../../../core/cluster/node-id.ts';
import { promise } from './acceptor.ts';
import { type Ballot, compareBallots, isSameBallot, noBallot } from './ballot.ts';
import { sendBatches } from './batches.ts';
import { recoverUnsent } from './enter-configuration.ts';
import { requestCatchUp } from './learner.ts';
import { isQuorumOfAll, votersOf } from './membership.ts';
import type { MessageOf } from './messages.ts';
import { becomeLeader } from './proposer.ts';
import { randomizeElectionTimeout, resetElectionTimer } from './election-timeout.ts';
import { mayBeElected, updateHighestRound, stepDown } from './roles.ts';
import { releaseReads } from './heartbeats.ts';
import { createSlotLog } from './slot-log.ts';
import type { PaxosState, Preparing, Probing } from './state.ts';
import { addPromisePage } from './promise-pages.ts';
import { type StepContext, send, sendEarly } from './step-context.ts';

/**
 * Starts an election after a timeout. It first probes whether a quorum would promise, before using
 * a ballot.
 */
export function startElection(context: StepContext): void {
  const { state, nowMs } = context;
  const ballot = nextBallot(state);
  const resendAtMs = nowMs + state.settings.resendMs;
  const role: Probing = { kind: 'probing', ballot, granted: [state.self], resendAtMs };
  state.role = role;
  if (state.catchUp?.from === state.leader) state.catchUp = undefined;
  state.leader = undefined;
  randomizeElectionTimeout(state, nowMs);
  probe(context, role);
  prepareWhenGranted(context, role);
}

/**
 * Counts a granted probe (the pre-vote that precedes phase 1), and starts phase 1 once a quorum has
 * granted it.
 */
export function onProbed(context: StepContext, from: NodeId, message: MessageOf<'probed'>): void {
  const { state } = context;
  const { role } = state;
  updateHighestRound(state, message.promised);
  if (role.kind !== 'probing' || !isSameBallot(role.ballot, message.ballot)) return;
  if (!message.granted || role.granted.includes(from)) return;
  role.granted.push(from);
  prepareWhenGranted(context, role);
}

/**
 * Handles a phase 1b response. Only promises for exactly this ballot count: an earlier one says
 * nothing about what was accepted since.
 */
export function onPromise(context: StepContext, from: NodeId, message: MessageOf<'promise'>): void {
  const { state } = context;
  const { role } = state;
  if (role.kind !== 'preparing' && role.kind !== 'leading') return;
  const { ballot, promises, released } = role;
  if (!isSameBallot(ballot, message.ballot)) return;
  // A leader with all required quorums is already proposing in every slot, so this promise is too
  // late.
  if (role.kind === 'leading' && isQuorumOfAll(state, promises.nodes)) return;
  const last = addPromisePage(promises, from, message);
  if (last === undefined) return;
  if (last.next > 0) {
    resetElectionTimer(state, context.nowMs);
    if (!last.goesOn) send(context, from, { kind: 'prepare', ballot, from: last.next, released });
  } else if (role.kind === 'preparing') {
    countPromise(context, role, from);
  } else {
    promises.nodes.push(from);
    recoverUnsent(context, role);
    sendBatches(context, role);
    releaseReads(context, role);
  }
}

/** Counts the proposer's promise to itself once it is durable, like any other. */
export function onPromisePersisted(context: StepContext, role: Preparing, number: number): void {
  const { self } = context.state;
  if (number >= role.persist && !role.promises.nodes.includes(self))
    countPromise(context, role, self);
}

/** Steps down on learning of a higher ballot. */
export function onReject(context: StepContext, message: MessageOf<'reject'>): void {
  const { state } = context;
  const { role } = state;
  updateHighestRound(state, message.promised);
  if (role.kind !== 'preparing' && role.kind !== 'leading') return;
  if (!isSameBallot(role.ballot, message.ballot)) return;
  if (compareBallots(message.promised, role.ballot) > 0) stepDown(context);
}

/**
 * Handles an acceptor's notice that this node must catch up: the requested slots are compacted or
 * too many.
 */
export function onBehind(context: StepContext, from: NodeId, message: MessageOf<'behind'>): void {
  const { state } = context;
  const { role } = state;
  if (role.kind !== 'leading') {
    requestCatchUp(context, from, message.chosen);
    return;
  }
  if (!isSameBallot(role.ballot, message.ballot) || isQuorumOfAll(state, role.promises.nodes))
    return;
  if (message.chosen > state.chosen) {
    // Values that earlier leaders chose with the new members can be learned only as a follower.
    stepDown(context);
    requestCatchUp(context, from, message.chosen);
  } else role.promises.pages[from] = state.chosen + 1;
}

/**
 * Resends a candidate's probe or prepare to the nodes that have not responded, once the resend
 * timer is due. Then advances the election if it has a quorum.
 */
export function resendWhenDue(context: StepContext, role: Probing | Preparing): void {
  if (context.nowMs < role.resendAtMs) return;
  role.resendAtMs = context.nowMs + context.state.settings.resendMs;
  context.state.counters.resends += 1;
  if (role.kind === 'probing') probe(context, role);
  else prepare(context, role);
  // Values learned meanwhile may have changed the required quorums.
  if (role.kind === 'probing') prepareWhenGranted(context, role);
  else leadWhenPromised(context, role);
}

function probe(context: StepContext, { ballot, granted }: Probing): void {
  const from = context.state.chosen + 1;
  for (const node of votersOf(context.state)) {
    if (!granted.includes(node)) sendEarly(context, node, { kind: 'probe', ballot, from });
  }
}

function prepareWhenGranted(context: StepContext, { granted }: Probing): void {
  const { state, nowMs } = context;
  if (isQuorumOfAll(state, granted) && nowMs >= state.grantedUntilMs)
    beginPhase1(context, noBallot);
}

/**
 * Starts phase 1 for a leadership transfer, without probing and without waiting for the old
 * leader's lease.
 */
export function prepareImmediately(context: StepContext, released: Ballot): void {
  const { state, nowMs } = context;
  const { grantedTo, grantedUntilMs } = state;
  const isLeaseReleased = grantedTo !== undefined && isSameBallot(grantedTo, released);
  if (!mayBeElected(state) || (nowMs < grantedUntilMs && !isLeaseReleased)) return;
  state.leader = undefined;
  state.catchUp = undefined;
  randomizeElectionTimeout(state, nowMs);
  beginPhase1(context, released);
}

function beginPhase1(context: StepContext, released: Ballot): void {
  const { state, nowMs } = context;
  const ballot = nextBallot(state);
  state.counters.elections += 1;
  const role: Preparing = {
    kind: 'preparing',
    ballot,
    persist: promise(context, ballot),
    released,
    promises: { nodes: [], pages: {}, ahead: {}, reports: createSlotLog(state.chosen) },
    resendAtMs: nowMs + state.settings.resendMs,
  };
  state.role = role;
  prepare(context, role);
}

/**
 * Phase 1a for all slots above the chosen prefix: one ballot for infinitely many instances (Paxos
 * Made Simple §3). It is sent after the local promise is durable, or a restart could reuse the
 * ballot.
 */
function prepare(context: StepContext, { ballot, promises, released }: Preparing): void {
  const { state } = context;
  for (const node of votersOf(state)) {
    if (node === state.self) continue;
    const from = (promises.pages[node] ??= state.chosen + 1);
    if (from > 0) send(context, node, { kind: 'prepare', ballot, from, released });
  }
}

function countPromise(context: StepContext, role: Preparing, node: NodeId): void {
  role.promises.nodes.push(node);
  leadWhenPromised(context, role);
}

function leadWhenPromised(context: StepContext, role: Preparing): void {
  if (isQuorumOfAll(context.state, role.promises.nodes)) becomeLeader(context, role);
}

function nextBallot({ promised, highestRound, self }: PaxosState): Ballot {
  return { round: Math.max(promised.round, highestRound) + 1, node: self };
}
