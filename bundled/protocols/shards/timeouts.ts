import type { Reply } from '../../../core/protocol/protocol.ts';
import { abandonAttempt } from './two-phase-commit.ts';
import { scheduleTickBy } from './call.ts';
import { sendOutcomes } from './resolution.ts';
import { handleShardResponse } from './responses.ts';
import { recoverParts } from './recovery.ts';
import { startAttempt, reply } from './operations.ts';
import type { PendingCall, Operation, StepContext } from './state.ts';

/**
 * Retries operations after conflicts, times out expired operations and calls, and recovers in-doubt
 * transactions.
 */
export function handleTimeouts(context: StepContext): void {
  const { state, nowMs } = context;
  if (nowMs < state.timeoutScanAtMs) return;
  state.timeoutScanAtMs = Infinity;
  for (const operation of [...state.operations.values()]) {
    const isDue = operation.retryAtMs <= nowMs;
    if (operation.deadlineMs <= nowMs || (isDue && operation.isCanceled)) {
      reply(context, operation.id, timeoutReply(operation));
      abandonAttempt(context, operation);
      continue;
    }
    if (isDue) startAttempt(context, operation);
    scheduleTickBy(context, Math.min(operation.deadlineMs, operation.retryAtMs));
  }
  for (const [id, pending] of [...state.calls]) {
    if (pending.dueMs <= nowMs) timeOutCall(context, id, pending);
    else scheduleTickBy(context, pending.dueMs);
  }
  if (state.resendOutcomesAtMs <= nowMs) sendOutcomes(context);
  else scheduleTickBy(context, state.resendOutcomesAtMs);
  recoverParts(context);
}

function timeOutCall(context: StepContext, id: number, pending: PendingCall): void {
  const { call, sinceMs, dueMs } = pending;
  handleShardResponse(context, { id, reply: { kind: 'unknown', reason: 'no answer in time' } });
  if (call.kind !== 'prepare') return;
  const operation = context.state.operations.get(call.operation);
  if (operation !== undefined) operation.minPrepareTimeoutMs = 2 * (dueMs - sinceMs);
  const { attempt, part } = call;
  const late = { kind: 'late', shard: part.shard, attempt } as const;
  context.state.calls.set(id, { ...pending, call: late, dueMs: Infinity });
}

function timeoutReply({
  snapshotRead,
  attempt,
  retryAtMs,
  request,
  retryReason,
}: Operation): Reply {
  if (retryAtMs < Infinity) return { kind: 'refused', reason: retryReason };
  if (snapshotRead !== null || attempt?.isDeciding === false)
    return { kind: 'refused', reason: 'no-quorum' };
  const reason = `no shard said in time what became of the ${request.op}`;
  return { kind: 'unknown', reason };
}
