import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { Ballot } from './ballot.ts';
import { resetElectionTimer, randomizeElectionTimeout } from './election-timeout.ts';
import { rejectReads } from './reads.ts';
import { votersOf } from './membership.ts';
import type { Leading } from './leading.ts';
import type { PaxosState } from './state.ts';
import { type StepContext, completeAdminRequest } from './step-context.ts';

/** Becomes a follower. Unsent proposals are discarded. */
export function stepDown(context: StepContext): void {
  const { state, nowMs } = context;
  if (state.role.kind === 'leading') {
    rejectReads(context, state.role);
    abandonChange(context, state.role);
  }
  state.role = { kind: 'following' };
  state.leader = undefined;
  randomizeElectionTimeout(state, nowMs);
}

/**
 * Returns whether this node may become leader: it is a member of the active configuration or of a
 * later one.
 */
export function mayBeElected(state: PaxosState): boolean {
  return votersOf(state).includes(state.self);
}

function abandonChange(context: StepContext, { change }: Leading): void {
  if (change === undefined) return;
  const { id, slot } = change;
  if (slot === undefined) context.effects.push({ kind: 'rejected', id, reason: 'not-leader' });
  else {
    completeAdminRequest(context, id, {
      kind: 'unknown',
      reason: 'its successor has to finish the change',
    });
  }
}

/**
 * Follows a leader whose ballot is at least the promised one: steps down if necessary, records the
 * contact and resets the election timer.
 */
export function followLeader(context: StepContext, leader: NodeId, ballot: Ballot): void {
  const { state, nowMs } = context;
  updateHighestRound(state, ballot);
  if (state.role.kind !== 'following') stepDown(context);
  state.leader = leader;
  state.heardMs = nowMs;
  resetElectionTimer(state, nowMs);
}

/** Updates the highest ballot round that this node has seen. */
export function updateHighestRound(state: PaxosState, ballot: Ballot): void {
  state.highestRound = Math.max(state.highestRound, ballot.round);
}
