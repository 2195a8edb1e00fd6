import type { NodeId } from '../../../core/cluster/node-id.ts';
import { isSameSet, isValidMembership } from '../members.ts';
import { type IndexedConfiguration, isVoter, votersOf } from './membership.ts';
import { transferToBestFollower } from './leadership-transfer.ts';
import { activeConfiguration, lastIndexOf } from './log.ts';
import { createProgress } from './progress.ts';
import { appendAsLeader } from './replication.ts';
import { becomeFollower } from './roles.ts';
import type { MembershipChange, Leadership } from './state.ts';
import {
  type StepContext,
  completeAdminRequest,
  rejectAdminRequest,
  reject,
} from './step-context.ts';

/**
 * A change is aborted if new members make no progress for this many election timeouts, or need more
 * rounds.
 */
const catchUpTimeouts = 10;
const maxCatchUpRounds = 10;

/**
 * Starts a membership change by joint consensus (§6), which can replace any member set with any
 * other:
 * 1. New members catch up as non-voters, so that they do not stall the log later.
 * 2. The joint configuration is appended. Decisions now need both majorities.
 * 3. Once it is committed, the old members cannot decide alone, and the new configuration is
 * appended.
 * 4. Once that is committed, the remaining old members are removed.
 */
export function onMembers(context: StepContext, id: number, nodes: readonly NodeId[]): void {
  const { state, nowMs } = context;
  const { leading, log, self, peers } = state;
  const { configuration } = activeConfiguration(log);
  if (leading === undefined) reject(context, id, 'not-leader');
  else if (!isValidMembership(nodes, [self, ...peers]))
    rejectAdminRequest(context, id, 'impossible');
  else if (leading.change !== undefined || leading.handover !== undefined) {
    rejectAdminRequest(context, id, 'under-way');
  } else if (isSameSet(configuration.members, nodes)) {
    completeAdminRequest(context, id, { kind: 'ok', value: null });
  } else {
    for (const node of nodes) {
      if (node === self || leading.progress[node] !== undefined) continue;
      leading.progress[node] = createProgress(lastIndexOf(log) + 1, nowMs);
    }
    leading.change = {
      id,
      members: nodes,
      phase: 'catching-up',
      index: 0,
      round: { number: 1, index: lastIndexOf(log), beganMs: nowMs },
      reached: 0,
      deadlineMs: nowMs + catchUpTimeouts * state.settings.electionMs,
    };
  }
}

/** Returns the unfinished membership change that a new leader finds in its log, if any. */
export function findUnfinishedChange(
  { index, configuration }: IndexedConfiguration,
  commitIndex: number,
): MembershipChange | undefined {
  const { members, former } = configuration;
  if (former === undefined && index <= commitIndex) return undefined;
  return {
    id: undefined,
    members,
    phase: former === undefined ? 'final' : 'joint',
    index,
    round: { number: 0, index: 0, beganMs: 0 },
    reached: 0,
    deadlineMs: Infinity,
  };
}

/**
 * Advances the membership change, and returns whether it has just completed. No configuration is
 * appended before an entry of this term is committed: until then, an earlier leader's configuration
 * could still be committed (Ongaro's 2015 correction).
 */
export function advanceChange(context: StepContext, leading: Leadership): boolean {
  const { state } = context;
  const { change, firstIndex } = leading;
  if (change === undefined || state.commitIndex < firstIndex) return false;
  const { members } = change;
  if (change.phase === 'catching-up') {
    if (!haveCaughtUp(context, leading, change)) return false;
    const { members: former } = activeConfiguration(state.log).configuration;
    change.phase = 'joint';
    change.index = appendAsLeader(context, null, { members, former });
    change.deadlineMs = Infinity;
    return false;
  }
  if (state.commitIndex < change.index) return false;
  if (change.phase === 'joint') {
    change.phase = 'final';
    change.index = appendAsLeader(context, null, { members });
    return false;
  }
  leading.change = undefined;
  state.counters.memberChanges += 1;
  if (change.id !== undefined)
    completeAdminRequest(context, change.id, { kind: 'ok', value: null });
  return true;
}

/**
 * New members catch up in rounds, each of which replicates the entries appended during the previous
 * one. They have caught up when a round takes less than an election timeout (dissertation §4.2.1).
 */
function haveCaughtUp(
  { state, nowMs }: StepContext,
  leading: Leadership,
  change: MembershipChange,
): boolean {
  const { configuration } = activeConfiguration(state.log);
  const { number, index, beganMs } = change.round;
  const { electionMs } = state.settings;
  const learners = change.members.flatMap((node) => {
    const progress = isVoter(configuration, node) ? undefined : leading.progress[node];
    return progress === undefined ? [] : [progress];
  });
  let reached = 0;
  for (const { matchIndex, transfer } of learners) reached += matchIndex + (transfer?.offset ?? 0);
  if (reached > change.reached) {
    change.reached = reached;
    change.deadlineMs = nowMs + catchUpTimeouts * electionMs;
  }
  if (learners.some(({ matchIndex }) => matchIndex < index)) return false;
  if (nowMs - beganMs < electionMs) return true;
  change.round = { number: number + 1, index: lastIndexOf(state.log), beganMs: nowMs };
  if (number === maxCatchUpRounds) change.deadlineMs = nowMs;
  return false;
}

/** Aborts a change whose new members are too slow or unreachable. Nothing has been appended yet. */
export function abortOverdueChange(context: StepContext, leading: Leadership): void {
  const { change } = leading;
  if (change === undefined || context.nowMs < change.deadlineMs) return;
  leading.change = undefined;
  dropNonVoters(context, leading);
  if (change.id !== undefined) rejectAdminRequest(context, change.id, 'gave-up');
}

/**
 * Finishes a change after the followers were notified. Replication to removed nodes stops, and a
 * removed leader steps down (§6). Until now it led without counting itself, in order to replicate
 * the new configuration.
 */
export function finishChange(context: StepContext, leading: Leadership): void {
  const { state } = context;
  const { configuration } = activeConfiguration(state.log);
  dropNonVoters(context, leading);
  if (isVoter(configuration, state.self)) return;
  transferToBestFollower(context, leading);
  becomeFollower(context, state.term, undefined);
}

function dropNonVoters({ state }: StepContext, leading: Leadership): void {
  const voters = votersOf(activeConfiguration(state.log).configuration);
  const kept = Object.entries(leading.progress).filter(([node]) => voters.includes(node));
  leading.progress = Object.fromEntries(kept);
}
