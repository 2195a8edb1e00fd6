import type { NodeId } from '../../../core/cluster/node-id.ts';
import { isSameBallot } from './ballot.ts';
import type { Leading } from './leading.ts';
import { activeConfiguration, isQuorum } from './membership.ts';
import type { MessageOf } from './messages.ts';
import type { PaxosState } from './state.ts';
import { type StepContext, sendEarly } from './step-context.ts';

/**
 * Starts a heartbeat round to all nodes, including non-members, so that all can learn. A quorum of
 * responses proves that no quorum had promised a higher ballot when the round was sent, so this
 * leader's chosen prefix was complete then.
 */
export function startHeartbeatRound(context: StepContext, role: Leading): void {
  const { state, nowMs } = context;
  role.round += 1;
  role.sentMs.push(nowMs);
  state.counters.heartbeats += 1;
  const { ballot, round } = role;
  for (const peer of state.peers) {
    sendEarly(context, peer, { kind: 'heartbeat', ballot, round, chosen: state.chosen });
  }
  confirmRounds(context, role);
}

/** Records a follower's acknowledgement of a heartbeat round. */
export function onHeard(context: StepContext, from: NodeId, message: MessageOf<'heard'>): void {
  const { role } = context.state;
  if (role.kind !== 'leading' || !isSameBallot(role.ballot, message.ballot)) return;
  if (message.round > role.round || message.round <= (role.answered[from] ?? 0)) return;
  role.answered[from] = message.round;
  role.known[from] = message.chosen;
  confirmRounds(context, role);
}

/**
 * Returns whether no quorum has acknowledged the leader's heartbeats for two election timeouts. The
 * leader should then step down, so that clients try other nodes.
 */
export function hasLostQuorum(context: StepContext, role: Leading): boolean {
  const confirmedMs = role.sentMs[0] ?? context.nowMs;
  return context.nowMs - confirmedMs >= 2 * context.state.settings.electionMs;
}

/**
 * The leader acknowledges its rounds immediately: it would not be leading if it had promised a
 * higher ballot.
 */
function confirmRounds(context: StepContext, role: Leading): void {
  const { self } = context.state;
  const { members, quorum } = activeConfiguration(context.state);
  const answered = members.map((node) => (node === self ? role.round : (role.answered[node] ?? 0)));
  answered.sort((one, other) => other - one);
  const confirmed = answered[quorum - 1] ?? 0;
  if (confirmed <= role.confirmed) return;
  role.sentMs.splice(0, confirmed - role.confirmed);
  role.confirmed = confirmed;
  releaseReads(context, role);
}

/** Serves the reads whose round a quorum has acknowledged. */
export function releaseReads(context: StepContext, role: Leading): void {
  const { state, effects } = context;
  if (role.reads.length === 0 || !isUpToDate(state, role)) return;
  let released = 0;
  for (const { id, round } of role.reads) {
    if (round > role.confirmed) break;
    effects.push({ kind: 'readable', id, index: state.chosen });
    released += 1;
  }
  role.reads.splice(0, released);
  beginRoundForReads(context, role);
}

/** Starts a round for the pending reads, unless too many are in flight. They then share the next. */
export function beginRoundForReads(context: StepContext, role: Leading): void {
  const isCovered = (role.reads.at(-1)?.round ?? 0) <= role.round;
  const hasRoom = role.round - role.confirmed < context.state.settings.maxReadRounds;
  if (!isCovered && hasRoom) startHeartbeatRound(context, role);
}

/**
 * Returns whether the leader knows everything chosen in lower ballots: a quorum of the active
 * configuration has promised, and the values recovered in phase 1 are chosen.
 */
export function isUpToDate(state: PaxosState, { barrier, promises }: Leading): boolean {
  return state.chosen >= barrier && isQuorum(activeConfiguration(state), promises.nodes);
}
