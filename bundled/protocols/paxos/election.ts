import type { NodeId } from '../../../core/node-id.ts';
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
import { type Turn, send, sendEarly } from './turn.ts';

/**
 * Starts an election after a timeout. It first probes whether a quorum would promise, before using
 * a ballot.
 */
export function startElection(turn: Turn): void {
  const { state, nowMs } = turn;
  const ballot = nextBallot(state);
  const resendAtMs = nowMs + state.settings.resendMs;
  const role: Probing = { kind: 'probing', ballot, granted: [state.self], resendAtMs };
  state.role = role;
  if (state.catchUp?.from === state.leader) state.catchUp = undefined;
  state.leader = undefined;
  randomizeElectionTimeout(state, nowMs);
  probe(turn, role);
  prepareWhenGranted(turn, role);
}

/**
 * Counts a granted probe (the pre-vote that precedes phase 1), and starts phase 1 once a quorum has
 * granted it.
 */
export function onProbed(turn: Turn, from: NodeId, message: MessageOf<'probed'>): void {
  const { state } = turn;
  const { role } = state;
  updateHighestRound(state, message.promised);
  if (role.kind !== 'probing' || !isSameBallot(role.ballot, message.ballot)) return;
  if (!message.granted || role.granted.includes(from)) return;
  role.granted.push(from);
  prepareWhenGranted(turn, role);
}

/**
 * Handles a phase 1b response. Only promises for exactly this ballot count: an earlier one says
 * nothing about what was accepted since.
 */
export function onPromise(turn: Turn, from: NodeId, message: MessageOf<'promise'>): void {
  const { state } = turn;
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
    resetElectionTimer(state, turn.nowMs);
    if (!last.goesOn) send(turn, from, { kind: 'prepare', ballot, from: last.next, released });
  } else if (role.kind === 'preparing') {
    countPromise(turn, role, from);
  } else {
    promises.nodes.push(from);
    recoverUnsent(turn, role);
    sendBatches(turn, role);
    releaseReads(turn, role);
  }
}

/** Counts the proposer's promise to itself once it is durable, like any other. */
export function onPromisePersisted(turn: Turn, role: Preparing, number: number): void {
  const { self } = turn.state;
  if (number >= role.persist && !role.promises.nodes.includes(self)) countPromise(turn, role, self);
}

/** Steps down on learning of a higher ballot. */
export function onReject(turn: Turn, message: MessageOf<'reject'>): void {
  const { state } = turn;
  const { role } = state;
  updateHighestRound(state, message.promised);
  if (role.kind !== 'preparing' && role.kind !== 'leading') return;
  if (!isSameBallot(role.ballot, message.ballot)) return;
  if (compareBallots(message.promised, role.ballot) > 0) stepDown(turn);
}

/**
 * Handles an acceptor's notice that this node must catch up: the requested slots are compacted or
 * too many.
 */
export function onBehind(turn: Turn, from: NodeId, message: MessageOf<'behind'>): void {
  const { state } = turn;
  const { role } = state;
  if (role.kind !== 'leading') {
    requestCatchUp(turn, from, message.chosen);
    return;
  }
  if (!isSameBallot(role.ballot, message.ballot) || isQuorumOfAll(state, role.promises.nodes))
    return;
  if (message.chosen > state.chosen) {
    // Values that earlier leaders chose with the new members can be learned only as a follower.
    stepDown(turn);
    requestCatchUp(turn, from, message.chosen);
  } else role.promises.pages[from] = state.chosen + 1;
}

/**
 * Resends a candidate's probe or prepare to the nodes that have not responded, once the resend
 * timer is due. Then advances the election if it has a quorum.
 */
export function resendWhenDue(turn: Turn, role: Probing | Preparing): void {
  if (turn.nowMs < role.resendAtMs) return;
  role.resendAtMs = turn.nowMs + turn.state.settings.resendMs;
  turn.state.counters.resends += 1;
  if (role.kind === 'probing') probe(turn, role);
  else prepare(turn, role);
  // Values learned meanwhile may have changed the required quorums.
  if (role.kind === 'probing') prepareWhenGranted(turn, role);
  else leadWhenPromised(turn, role);
}

function probe(turn: Turn, { ballot, granted }: Probing): void {
  const from = turn.state.chosen + 1;
  for (const node of votersOf(turn.state)) {
    if (!granted.includes(node)) sendEarly(turn, node, { kind: 'probe', ballot, from });
  }
}

function prepareWhenGranted(turn: Turn, { granted }: Probing): void {
  const { state, nowMs } = turn;
  if (isQuorumOfAll(state, granted) && nowMs >= state.grantedUntilMs) beginPhase1(turn, noBallot);
}

/**
 * Starts phase 1 for a leadership transfer, without probing and without waiting for the old
 * leader's lease.
 */
export function prepareImmediately(turn: Turn, released: Ballot): void {
  const { state, nowMs } = turn;
  const { grantedTo, grantedUntilMs } = state;
  const isLeaseReleased = grantedTo !== undefined && isSameBallot(grantedTo, released);
  if (!mayBeElected(state) || (nowMs < grantedUntilMs && !isLeaseReleased)) return;
  state.leader = undefined;
  state.catchUp = undefined;
  randomizeElectionTimeout(state, nowMs);
  beginPhase1(turn, released);
}

function beginPhase1(turn: Turn, released: Ballot): void {
  const { state, nowMs } = turn;
  const ballot = nextBallot(state);
  state.counters.elections += 1;
  const role: Preparing = {
    kind: 'preparing',
    ballot,
    persist: promise(turn, ballot),
    released,
    promises: { nodes: [], pages: {}, ahead: {}, reports: createSlotLog(state.chosen) },
    resendAtMs: nowMs + state.settings.resendMs,
  };
  state.role = role;
  prepare(turn, role);
}

/**
 * Phase 1a for all slots above the chosen prefix: one ballot for infinitely many instances (Paxos
 * Made Simple §3). It is sent after the local promise is durable, or a restart could reuse the
 * ballot.
 */
function prepare(turn: Turn, { ballot, promises, released }: Preparing): void {
  const { state } = turn;
  for (const node of votersOf(state)) {
    if (node === state.self) continue;
    const from = (promises.pages[node] ??= state.chosen + 1);
    if (from > 0) send(turn, node, { kind: 'prepare', ballot, from, released });
  }
}

function countPromise(turn: Turn, role: Preparing, node: NodeId): void {
  role.promises.nodes.push(node);
  leadWhenPromised(turn, role);
}

function leadWhenPromised(turn: Turn, role: Preparing): void {
  if (isQuorumOfAll(turn.state, role.promises.nodes)) becomeLeader(turn, role);
}

function nextBallot({ promised, highestRound, self }: PaxosState): Ballot {
  return { round: Math.max(promised.round, highestRound) + 1, node: self };
}
