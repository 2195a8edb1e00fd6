import type { NodeId } from '../../../core/cluster/node-id.ts';
import { jointQuorumValue } from './membership.ts';
import { advanceCommitIndex } from './follower.ts';
import { activeConfiguration } from './log.ts';
import type { Heartbeat, HeartbeatReply } from './messages.ts';
import { retryIfStalled } from './progress.ts';
import type { Leadership, RaftState } from './state.ts';
import { type StepContext, send, sendEarly } from './step-context.ts';

/**
 * Starts a heartbeat round. A node that responds still followed this leader after the round began,
 * so a quorum of responses proves that no other leader had been elected by then (dissertation
 * §6.4). Reads and leases rely on this. A late response to an earlier round proves nothing about a
 * later one.
 */
export function startHeartbeatRound(context: StepContext, leading: Leadership): void {
  const { state, nowMs } = context;
  const { term, commitIndex, settings, counters } = state;
  leading.lastRound += 1;
  leading.rounds.push({ round: leading.lastRound, sentMs: nowMs });
  leading.heartbeatDueMs = nowMs + settings.heartbeatMs;
  for (const peer in leading.progress) {
    const matchIndex = leading.progress[peer]?.matchIndex ?? 0;
    counters.heartbeatsSent += 1;
    sendEarly(context, peer, {
      kind: 'heartbeat',
      term,
      round: leading.lastRound,
      commitIndex: Math.min(commitIndex, matchIndex),
    });
  }
  confirmRounds(state, leading);
}

/**
 * Handles a leader's heartbeat: advances the commit index and acknowledges the round. The response
 * says nothing about the log, so it waits only for the term to be durable.
 */
export function onHeartbeat(context: StepContext, from: NodeId, heartbeat: Heartbeat): void {
  const { state } = context;
  const { term, disk } = state;
  advanceCommitIndex(state, heartbeat.commitIndex);
  const reply = { kind: 'heartbeat-reply', term, round: heartbeat.round } as const;
  const isTermDurable = !context.hardChanged && disk.hardNumber <= disk.synced;
  if (isTermDurable) sendEarly(context, from, reply);
  else send(context, from, reply);
}

/** Records a follower's acknowledgement of a heartbeat round. */
export function onHeartbeatReply(context: StepContext, from: NodeId, reply: HeartbeatReply): void {
  const { leading, settings } = context.state;
  const progress = leading?.progress[from];
  if (leading === undefined || progress === undefined || reply.round > leading.lastRound) return;
  progress.round = Math.max(progress.round, reply.round);
  confirmRounds(context.state, leading);
  retryIfStalled(progress, context.nowMs - 2 * settings.heartbeatMs);
}

/** Marks the rounds that a quorum of the current configuration has acknowledged. */
export function confirmRounds(state: RaftState, leading: Leadership): void {
  if (leading.rounds.length === 0) return;
  const confirmed = latestConfirmed(state, leading);
  for (let first = leading.rounds[0]; first !== undefined; first = leading.rounds[0]) {
    if (first.round > confirmed) return;
    leading.confirmedRound = first.round;
    leading.confirmedMs = first.sentMs;
    leading.rounds.shift();
  }
}

/**
 * Returns the latest round that a quorum acknowledged. The leader acknowledges every round
 * immediately.
 */
function latestConfirmed({ self, log }: RaftState, { progress, lastRound }: Leadership): number {
  return jointQuorumValue(activeConfiguration(log).quorums, (node) =>
    node === self ? lastRound : (progress[node]?.round ?? 0),
  );
}
