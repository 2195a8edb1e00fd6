import type { NodeId } from '../../../core/cluster/node-id.ts';
import { resetElectionTimer, randomizeElectionTimeout } from './election-timeout.ts';
import { type StepContext, completeAdminRequest, reject } from './step-context.ts';

/**
 * Becomes a follower in the current or a later term (§5.1). A deposed leader rejects its pending
 * reads. Its successors decide whether its log entries are committed.
 */
export function becomeFollower(
  context: StepContext,
  term: number,
  leader: NodeId | undefined,
): void {
  const { state } = context;
  const { leading } = state;
  if (term > state.term) {
    state.term = term;
    state.vote = null;
    state.incoming = undefined;
    context.hardChanged = true;
  }
  const wasLeader = state.role === 'leader';
  state.role = 'follower';
  state.leader = leader;
  state.votes = {};
  state.leading = undefined;
  if (!wasLeader) return;
  state.counters.stepDowns += 1;
  randomizeElectionTimeout(state);
  resetElectionTimer(context);
  for (const { id } of leading?.reads ?? []) reject(context, id, 'not-leader');
  if (leading?.change?.id === undefined) return;
  const { id, phase } = leading.change;
  if (phase === 'catching-up') reject(context, id, 'not-leader');
  else
    completeAdminRequest(context, id, {
      kind: 'unknown',
      reason: 'its successor has to finish the change',
    });
}

/**
 * Records contact with the current term's leader: a candidate steps down, and the election timer is
 * reset.
 */
export function onLeaderContact(context: StepContext, leader: NodeId): void {
  const { state } = context;
  if (state.role !== 'follower') becomeFollower(context, state.term, leader);
  state.leader = leader;
  state.heardMs = context.nowMs;
  resetElectionTimer(context);
}

/**
 * Returns whether this node has heard from a leader within the minimum election timeout, and
 * therefore ignores candidates (dissertation §4.2.3, §6.2). Leases rely on this.
 */
export function hasCurrentLeader({ state, nowMs }: StepContext): boolean {
  const { settings, role, leader, heardMs } = state;
  if (!settings.checkQuorum) return false;
  if (role === 'leader') return true;
  const isRecent = nowMs - heardMs < settings.electionMs;
  // With leases, a node that has just restarted must assume a leader that it may have forgotten.
  return isRecent && (leader !== undefined || settings.reads === 'lease');
}
