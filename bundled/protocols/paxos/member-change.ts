import type { NodeId } from '../../../core/cluster/node-id.ts';
import { isSameSet, isValidMembership } from '../members.ts';
import { isKnownActive } from './leadership-transfer.ts';
import { activeConfiguration, isReconfiguration, latestConfiguration } from './membership.ts';
import { proposeAsLeader, hasPendingCommand } from './proposer.ts';
import { startHeartbeatRound } from './heartbeats.ts';
import type { MembershipChange, Leading } from './leading.ts';
import type { PaxosState } from './state.ts';
import {
  type StepContext,
  completeAdminRequest,
  rejectAdminRequest,
  rejectAsFollower,
} from './step-context.ts';

/** A change is aborted if the new members have not caught up within this many election timeouts. */
const catchUpTimeouts = 10;

/**
 * Starts a membership change, from any set to any other:
 * 1. New members catch up, as every node does.
 * 2. The reconfiguration is proposed like any command, in a slot s.
 * 3. Once it is chosen, no-ops fill the slots up to s + α, and phase 1 extends to the new members.
 * 4. It is complete when the configuration is active and a quorum of the new members knows that.
 */
export function onMembers(context: StepContext, id: number, nodes: readonly NodeId[]): void {
  const { state, nowMs } = context;
  const { role, self, peers, settings } = state;
  if (role.kind !== 'leading') rejectAsFollower(context, id);
  else if (!isValidMembership(nodes, [self, ...peers]))
    rejectAdminRequest(context, id, 'impossible');
  else if (isChangeInProgress(state, role)) rejectAdminRequest(context, id, 'under-way');
  else if (isSameSet(activeConfiguration(state).members, nodes)) {
    completeAdminRequest(context, id, { kind: 'ok', value: null });
  } else {
    role.change = {
      id,
      members: nodes,
      chosen: state.chosen,
      round: role.round + 1,
      slot: undefined,
      deadlineMs: nowMs + catchUpTimeouts * settings.electionMs,
    };
    startHeartbeatRound(context, role);
    advanceChange(context, role);
  }
}

/** Advances the membership change as far as possible. */
export function advanceChange(context: StepContext, role: Leading): void {
  const { state } = context;
  const { change } = role;
  if (change === undefined) return;
  if (change.slot === undefined) {
    if (!areReady(state, role, change)) return;
    const { members } = change;
    change.slot = proposeAsLeader(context, role, { kind: 'members', members });
    return;
  }
  const { slot, from } = latestConfiguration(state);
  // A late promise may have reported an earlier leader's change in a later slot.
  if (slot < change.slot || state.chosen < from - 1 || !isKnownActive(state, role)) return;
  role.change = undefined;
  state.counters.memberChanges += 1;
  completeAdminRequest(context, change.id, { kind: 'ok', value: null });
}

/** Aborts a change whose new members are too slow or unreachable. Nothing has been proposed yet. */
export function abortOverdueChange(context: StepContext, role: Leading): void {
  const { change } = role;
  if (change === undefined || change.slot !== undefined || context.nowMs < change.deadlineMs)
    return;
  role.change = undefined;
  rejectAdminRequest(context, change.id, 'gave-up');
}

/**
 * Only one change runs at a time, although α would allow more, to keep the next configuration
 * predictable. This includes changes by earlier leaders, which are known once the values recovered
 * in phase 1 are chosen.
 */
function isChangeInProgress(state: PaxosState, role: Leading): boolean {
  if (role.change !== undefined || role.handover !== undefined) return true;
  if (state.chosen < role.barrier || latestConfiguration(state).from > state.chosen + 1)
    return true;
  return hasPendingCommand(role, isReconfiguration);
}

/**
 * Returns whether all added nodes, and a majority of the new members, are reachable and have caught
 * up.
 */
function areReady(
  { self, configurations, chosen }: PaxosState,
  role: Leading,
  change: MembershipChange,
): boolean {
  const { members } = activeConfiguration({ configurations, chosen });
  const isReady = (node: NodeId): boolean =>
    node === self ||
    ((role.answered[node] ?? 0) >= change.round && (role.known[node] ?? 0) >= change.chosen);
  const ready = change.members.filter(isReady);
  const added = change.members.filter((node) => !members.includes(node));
  return added.every(isReady) && 2 * ready.length > change.members.length;
}
