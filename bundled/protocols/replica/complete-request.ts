import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { Reply } from '../../../core/protocol/protocol.ts';
import { addToOutbox } from './outbox.ts';
import type {
  Requester,
  PendingRequest,
  ReplicaState,
  StepContext,
  WaitingByIndex,
} from './state.ts';

/**
 * Completes a request. The reply is sent `early`, because it does not depend on this node's disk:
 * applied entries are already durable on a majority, reads see only applied entries, and a
 * rejection or unknown result claims no write.
 */
export function completeRequest<Inner, Message>(
  context: StepContext<Inner, Message>,
  pending: PendingRequest,
  reply: Reply,
): void {
  removeRequest(context.state, pending);
  sendReply(context, pending.from, pending.unresolved ? asIndeterminate(reply) : reply);
}

/** Replies to a client, or to the node that forwarded its request. */
export function sendReply<Inner, Message>(
  { state, effects }: StepContext<Inner, Message>,
  from: Requester,
  reply: Reply,
): void {
  if (from.kind === 'client') {
    effects.push({ kind: 'reply', id: from.id, reply, early: true });
    return;
  }
  const { node, boot, number } = from;
  addToOutbox(state, node, { kind: 'forwarded', boot, number, reply });
}

/** Rejections that only the state machine produces. */
const decisions: ReadonlySet<string> = new Set(['cas-mismatch', 'wrong-type', 'below-zero']);

/**
 * Turns the rejection of a retry into `unknown`, unless the state machine decided it. Other
 * rejections concern only the last attempt, even `no-session`, because the session may have been
 * evicted since.
 */
function asIndeterminate(reply: Reply): Reply {
  if (reply.kind !== 'refused') return reply;
  if (decisions.has(reply.reason)) return reply;
  return { kind: 'unknown', reason: `tried twice, and the second time refused: ${reply.reason}` };
}

/** Removes a request from all tables. */
export function removeRequest<Inner>(state: ReplicaState<Inner>, pending: PendingRequest): void {
  leaveStage(state, pending);
  state.pending.delete(pending.number);
  if (pending.from.kind === 'client') state.clients.delete(pending.from.id);
}

/** Returns the request to the queue of those that wait for a leader. */
export function enqueue<Inner>(state: ReplicaState<Inner>, pending: PendingRequest): void {
  leaveStage(state, pending);
  pending.stage = { kind: 'queued' };
  state.queue.add(pending);
}

/**
 * Removes a pending request from the queue or wait list that it is currently in, such as those for
 * a leader, a log index or a forwarded reply.
 */
export function leaveStage<Inner>(state: ReplicaState<Inner>, pending: PendingRequest): void {
  const { stage } = pending;
  switch (stage.kind) {
    case 'queued':
      state.queue.delete(pending);
      return;
    case 'asked':
      return;
    case 'proposed':
      removeWaiter(state.proposed, stage.index, pending);
      return;
    case 'readable':
      removeWaiter(state.readable, stage.index, pending);
      return;
    case 'forwarded':
      state.forwarded.delete(stage.number);
  }
}

/** Adds a request to those that wait for a log index. */
export function addWaiter(waiting: WaitingByIndex, index: number, pending: PendingRequest): void {
  const waiters = waiting.get(index);
  if (waiters === undefined) waiting.set(index, [pending]);
  else waiters.push(pending);
}

/**
 * Removes and returns all requests that wait for an index, so that completing each needs no search.
 */
export function takeWaiters(waiting: WaitingByIndex, index: number): readonly PendingRequest[] {
  const waiters = waiting.get(index);
  if (waiters === undefined) return [];
  waiting.delete(index);
  return waiters;
}

function removeWaiter(waiting: WaitingByIndex, index: number, pending: PendingRequest): void {
  const waiters = waiting.get(index);
  if (waiters === undefined) return;
  const left = waiters.filter((each) => each !== pending);
  if (left.length === 0) waiting.delete(index);
  else waiting.set(index, left);
}

/** Creates a `not-leader` reply, naming the leader if it is known. */
export function notLeader(leader: NodeId | undefined): Reply {
  if (leader === undefined) return { kind: 'refused', reason: 'not-leader' };
  return { kind: 'refused', reason: 'not-leader', leader };
}

export const overloaded: Reply = { kind: 'refused', reason: 'overloaded' };
