import type { Reply } from '../../../core/protocol/protocol.ts';
import { notLeader, completeRequest } from './complete-request.ts';
import type { PendingRequest, ReplicaState, StepContext } from './state.ts';

/** Completes the requests whose deadline has passed, as rejected or unknown. */
export function expire<Inner, Message>(context: StepContext<Inner, Message>): void {
  const { state, nowMs } = context;
  if (nowMs < state.deadlineAtMs) return;
  // Arrival order is deadline order, so stop at the first request that has not expired.
  for (const pending of state.pending.values()) {
    if (pending.deadlineMs > nowMs) {
      state.deadlineAtMs = pending.deadlineMs;
      return;
    }
    state.counters.requestsTimedOut += 1;
    completeRequest(context, pending, timeoutReply(state, pending));
  }
  state.deadlineAtMs = Infinity;
}

function timeoutReply<Inner>(state: ReplicaState<Inner>, { stage }: PendingRequest): Reply {
  const { requestTimeoutMs } = state.settings;
  switch (stage.kind) {
    case 'queued':
      return notLeader(state.view.leader);
    case 'asked':
      return unknown(`no majority confirmed it within ${requestTimeoutMs} ms`);
    case 'proposed':
      return unknown(`nothing was agreed on at index ${stage.index} within ${requestTimeoutMs} ms`);
    case 'readable':
      return unknown(`index ${stage.index} was not applied within ${requestTimeoutMs} ms`);
    case 'forwarded':
      return unknown(`no answer from ${stage.to} within ${requestTimeoutMs} ms`);
  }
}

function unknown(reason: string): Reply {
  return { kind: 'unknown', reason };
}
