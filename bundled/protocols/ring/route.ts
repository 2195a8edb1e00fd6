import type { Reply } from '../../../core/protocol/protocol.ts';
import type { ForwardResponse } from './messages.ts';
import { enqueue } from './outbox.ts';
import { serve } from './serve.ts';
import { slotOf } from './slots.ts';
import { type PendingRequest, type StepContext, isSuspected } from './state.ts';

/** Delay before retrying a request whose slot is being moved. */
const retryMs = 20;

const ownerUnavailable: Reply = { kind: 'refused', reason: 'no-backend' };

/**
 * Serves a request locally or forwards it to the node that owns its key, and rejects it if that
 * node is suspected to be down. The request must not have taken effect yet.
 */
export function route(context: StepContext, call: PendingRequest): void {
  const { state, nowMs } = context;
  const { id, request } = call;
  const to = state.owners[slotOf(request.key)];
  const reply = to === state.self ? serve(state, request) : null;
  if (reply !== null || to === undefined || isSuspected(context, to)) {
    state.replies.push({ id, reply: reply ?? ownerUnavailable });
    return;
  }
  const life = state.peers.get(to)?.life ?? 0;
  if (life === 0) {
    scheduleRetry(context, call);
    return;
  }
  const number = ++state.numbers;
  state.calls.set(number, { ...call, sent: { to, life, atMs: nowMs } });
  enqueue(state, to, { kind: 'forward', life, number, request });
}

function scheduleRetry({ state, nowMs }: StepContext, call: PendingRequest): void {
  state.calls.set(++state.numbers, { ...call, sent: null });
  state.retryAtMs = Math.min(state.retryAtMs, nowMs + retryMs);
}

/** Relays the response to a forwarded request, or schedules a retry if it has no reply. */
export function handleForwardResponse(
  context: StepContext,
  { life, number, reply }: ForwardResponse,
): void {
  const { state } = context;
  const call = life === state.life ? state.calls.get(number) : undefined;
  if (call === undefined) return;
  state.calls.delete(number);
  if (reply === null) scheduleRetry(context, call);
  else state.replies.push({ id: call.id, reply });
}

/**
 * Routes again all pending requests that are waiting for a retry because no node could serve their
 * key.
 */
export function retryRequests(context: StepContext): void {
  const { state } = context;
  state.retryAtMs = Infinity;
  for (const [number, call] of [...state.calls]) {
    if (call.sent !== null) continue;
    state.calls.delete(number);
    state.counters.retries += 1;
    route(context, call);
  }
}

/** Times out expired requests and resends unanswered forwards. */
export function handleTimeouts(context: StepContext): void {
  const { state, nowMs } = context;
  const { requestTimeoutMs, heartbeatMs } = state.settings;
  for (const [number, call] of state.calls) {
    const { id, request, begunMs, sent } = call;
    if (nowMs - begunMs >= requestTimeoutMs || (sent !== null && isSuspected(context, sent.to))) {
      state.calls.delete(number);
      state.replies.push({ id, reply: timeoutReply(call) });
    } else if (sent !== null && nowMs - sent.atMs >= heartbeatMs / 2) {
      state.counters.resends += 1;
      enqueue(state, sent.to, { kind: 'forward', life: sent.life, number, request });
    }
  }
}

function timeoutReply({ request, sent }: PendingRequest): Reply {
  if (sent === null || request.op === 'get') return ownerUnavailable;
  return { kind: 'unknown', reason: `${sent.to}, which owns the key, did not answer` };
}
