import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { Reply } from '../../../core/protocol/protocol.ts';
import { isIdempotent } from './command.ts';
import { addToOutbox } from './outbox.ts';
import { enqueue, leaveStage, notLeader, overloaded, completeRequest } from './complete-request.ts';
import { type PendingRequest, type StepContext, maxForwards, retryMs } from './state.ts';

/**
 * Forwards a request that definitely did not enter the local log to `to`, or queues it until a
 * leader is known; `to` need not be the leader in every protocol. Replies `not-leader` instead if
 * forwarding is off or the request was already forwarded, so that none travels more than one hop.
 */
export function redirect<Inner, Message>(
  context: StepContext<Inner, Message>,
  pending: PendingRequest,
  leader: NodeId | undefined,
  to = context.state.view.leader,
): void {
  const { self, settings, forwarded } = context.state;
  if (pending.from.kind === 'node' || !settings.forward)
    completeRequest(context, pending, notLeader(leader));
  else if (to === undefined || to === self) waitForLeader(context, pending);
  else if (forwarded.size >= maxForwards) completeRequest(context, pending, overloaded);
  else forward(context, pending, to);
}

function forward<Inner, Message>(
  { state }: StepContext<Inner, Message>,
  pending: PendingRequest,
  to: NodeId,
): void {
  const { boot, view, forwarded, counters } = state;
  leaveStage(state, pending);
  const number = ++state.numbers;
  const { term } = view;
  pending.stage = { kind: 'forwarded', number, to, term };
  forwarded.set(number, pending);
  counters.forwardsSent += 1;
  const oldest = lowest(forwarded) ?? number;
  const { request } = pending;
  addToOutbox(state, to, { kind: 'forward', boot, number, oldest, term, request });
}

/** Numbers only increase, so the first key is the lowest. */
function lowest(forwarded: ReadonlyMap<number, unknown>): number | undefined {
  const first = forwarded.keys().next();
  return first.done === true ? undefined : first.value;
}

/** Queues a request until a leader is known or the known leader accepts it. */
export function waitForLeader<Inner, Message>(
  { state, nowMs }: StepContext<Inner, Message>,
  pending: PendingRequest,
): void {
  enqueue(state, pending);
  if (state.view.leader === undefined) return;
  state.retryAtMs = Math.min(state.retryAtMs, nowMs + retryMs);
}

/**
 * Requeues a request whose proposal was displaced by another command and will therefore never be
 * applied. Replies `not-leader` instead if forwarding is off or another node forwarded the request.
 */
export function onProposalLost<Inner, Message>(
  context: StepContext<Inner, Message>,
  pending: PendingRequest,
): void {
  const { state } = context;
  state.counters.proposalsLost += 1;
  if (pending.from.kind === 'node' || !state.settings.forward) {
    completeRequest(context, pending, notLeader(state.view.leader));
    return;
  }
  enqueue(state, pending);
  context.retry = true;
}

const transferred: Reply = { kind: 'ok', value: null };
const givenUp: Reply = { kind: 'refused', reason: 'gave-up' };

/**
 * Handles a leader change. Pending leadership transfers complete. Idempotent requests that may be
 * in the old leader's log are retried on the new one, and other forwarded writes become
 * indeterminate.
 */
export function onLeaderChange<Inner, Message>(context: StepContext<Inner, Message>): void {
  const { state } = context;
  const { leader, term } = state.view;
  context.retry = true;
  if (leader === undefined) return;
  for (const pending of [...state.pending.values()]) {
    const { stage, request } = pending;
    if (request.op === 'transfer' && stage.kind !== 'queued') {
      completeRequest(context, pending, leader === request.to ? transferred : givenUp);
      continue;
    }
    const isElsewhere = stage.kind === 'forwarded' && (stage.to !== leader || stage.term !== term);
    const isDeposed = stage.kind === 'proposed' && leader !== state.self;
    if (pending.from.kind === 'node' || !(isElsewhere || isDeposed)) continue;
    if (isIdempotent(request)) {
      pending.unresolved = request.op !== 'get';
      state.counters.forwardsResent += 1;
      enqueue(state, pending);
    } else if (stage.kind === 'forwarded' && stage.to !== leader) {
      const reason = `forwarded to ${stage.to}, but the leader is now ${leader}`;
      completeRequest(context, pending, { kind: 'unknown', reason });
    }
  }
}
