import type { NodeId } from '../../../core/cluster/node-id.ts';
import { type ReplicaRequest, isIdempotent } from './command.ts';
import { dispatch } from './dispatch.ts';
import { emptyWindow, isFirstCopy } from './forward-window.ts';
import type { Forward, ForwardReply } from './message.ts';
import { waitForLeader } from './route.ts';
import { sendReply, removeRequest, overloaded, completeRequest } from './complete-request.ts';
import {
  type Requester,
  type PendingRequest,
  type ReplicaState,
  type StepContext,
} from './state.ts';

/** Admits a request and dispatches it, or rejects it if too many are pending. */
export function admit<Inner, Message>(
  context: StepContext<Inner, Message>,
  from: Requester,
  request: ReplicaRequest,
): void {
  const { state, nowMs } = context;
  if (state.pending.size >= state.settings.maxPending) {
    state.counters.requestsOverloaded += 1;
    sendReply(context, from, overloaded);
    return;
  }
  const number = ++state.numbers;
  const deadlineMs = nowMs + state.settings.requestTimeoutMs;
  const stage = { kind: 'queued' } as const;
  const pending: PendingRequest = { number, request, from, deadlineMs, stage, unresolved: false };
  state.pending.set(number, pending);
  if (from.kind === 'client') state.clients.set(from.id, number);
  state.deadlineAtMs = Math.min(state.deadlineAtMs, deadlineMs);
  dispatch(context, pending);
}

/** Drops a client's request. It may still take effect, but no reply is sent. */
export function cancel<Inner, Message>({ state }: StepContext<Inner, Message>, id: number): void {
  const number = state.clients.get(id);
  const pending = number === undefined ? undefined : state.pending.get(number);
  if (pending !== undefined) removeRequest(state, pending);
}

/**
 * Handles a forwarded request. Writes are deduplicated, even in a session: a rejection is definite
 * only if no other copy is admitted. An earlier incarnation of this node may have received the first
 * copy, so they are accepted only if sent in a later term than the one in which this one started.
 */
export function onForward<Inner, Message>(
  context: StepContext<Inner, Message>,
  from: NodeId,
  message: Forward,
): void {
  const { state } = context;
  const { boot, number, request, term } = message;
  if (!state.nodes.includes(from) || from === state.self) return;
  state.counters.forwardsReceived += 1;
  const requester: Requester = { kind: 'node', node: from, boot, number };
  if (request.op !== 'get') {
    if (term <= state.bootTerm) {
      sendReply(context, requester, {
        kind: 'unknown',
        reason: `${state.self} has started again since`,
      });
      return;
    }
    if (!isFirstCopy(getForwardWindow(state, from), message)) {
      state.counters.forwardsDoubled += 1;
      return;
    }
  }
  admit(context, requester, request);
}

function getForwardWindow<Inner>(
  state: ReplicaState<Inner>,
  from: NodeId,
): ReturnType<typeof emptyWindow> {
  const known = state.received.get(from) ?? emptyWindow();
  state.received.set(from, known);
  return known;
}

/** Handles the reply to a forwarded request. Late and duplicate replies are ignored. */
export function onForwardReply<Inner, Message>(
  context: StepContext<Inner, Message>,
  from: NodeId,
  { boot, number, reply }: ForwardReply,
): void {
  const { state } = context;
  const pending = boot === state.boot ? state.forwarded.get(number) : undefined;
  if (pending?.stage.kind !== 'forwarded' || pending.stage.to !== from) return;
  if (reply.kind === 'refused' && reply.reason === 'not-leader') {
    // The request is definitely not in that node's log, so it can be retried elsewhere.
    waitForLeader(context, pending);
  } else if (reply.kind === 'unknown' && isIdempotent(pending.request)) {
    pending.unresolved = pending.request.op !== 'get';
    waitForLeader(context, pending);
  } else {
    completeRequest(context, pending, reply);
  }
}
