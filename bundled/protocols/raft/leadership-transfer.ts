import type { NodeId } from '../../../core/cluster/node-id.ts';
import { activeConfiguration, lastIndexOf } from './log.ts';
import { isVoter } from './membership.ts';
import type { Handover, Leadership } from './state.ts';
import {
  type StepContext,
  completeAdminRequest,
  rejectAdminRequest,
  reject,
  sendEarly,
} from './step-context.ts';

/**
 * Starts a leadership transfer (dissertation §3.10). The leader stops accepting proposals, brings
 * the target's log up to date and sends it TimeoutNow. If the target is not leader after an
 * election timeout, the transfer is aborted.
 */
export function onTransfer(context: StepContext, id: number, to: NodeId): void {
  const { state, nowMs } = context;
  const { leading, log, self, settings } = state;
  if (leading === undefined) reject(context, id, 'not-leader');
  else if (to === self) completeAdminRequest(context, id, { kind: 'ok', value: null });
  else if (!isVoter(activeConfiguration(log).configuration, to))
    rejectAdminRequest(context, id, 'impossible');
  else if (leading.change !== undefined || leading.handover !== undefined) {
    rejectAdminRequest(context, id, 'under-way');
  } else leading.handover = { id, to, deadlineMs: nowMs + settings.electionMs, isSent: false };
}

/** Sends TimeoutNow as soon as the target's log is up to date. */
export function advanceHandover(context: StepContext, leading: Leadership): void {
  const { handover, progress } = leading;
  if (handover === undefined || handover.isSent) return;
  if (progress[handover.to]?.matchIndex !== lastIndexOf(context.state.log)) return;
  handover.isSent = true;
  sendTimeoutNow(context, leading, handover.to);
}

/**
 * Aborts an overdue transfer. If TimeoutNow was sent, the outcome is unknown, because the message
 * may still arrive.
 */
export function abortOverdueHandover(context: StepContext, leading: Leadership): void {
  const { handover } = leading;
  if (handover === undefined || context.nowMs < handover.deadlineMs) return;
  leading.handover = undefined;
  if (handover.isSent) completeAdminRequest(context, handover.id, indeterminateTransfer(handover));
  else rejectAdminRequest(context, handover.id, 'gave-up');
}

function indeterminateTransfer({ to }: Handover): {
  readonly kind: 'unknown';
  readonly reason: string;
} {
  return { kind: 'unknown', reason: `${to} was told to lead and has not done so in time` };
}

/**
 * Hands a removed leader's role to an up-to-date follower, if there is one, which saves an election
 * timeout.
 */
export function transferToBestFollower(context: StepContext, leading: Leadership): void {
  const { log } = context.state;
  const followers = Object.entries(leading.progress);
  followers.sort(([, left], [, right]) => right.matchIndex - left.matchIndex);
  const [first] = followers;
  if (first?.[1].matchIndex === lastIndexOf(log)) sendTimeoutNow(context, leading, first[0]);
}

/**
 * Invalidates the lease for the rest of the term: whenever the message arrives, voters will accept
 * the target despite having a current leader (dissertation §6.4.1).
 */
function sendTimeoutNow(context: StepContext, leading: Leadership, to: NodeId): void {
  leading.isLeaseBroken = true;
  context.state.counters.handovers += 1;
  sendEarly(context, to, { kind: 'timeout-now', term: context.state.term });
}
