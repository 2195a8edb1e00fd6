import type { Reply } from '../../../core/protocol/protocol.ts';
import { sendToPending, reply } from './operations.ts';
import type { Operation, QuorumState, StepContext } from './state.ts';

/** Minimum time between timeout scans, so that many pending operations are handled in one batch. */
const minScanIntervalMs = 10;

/** Resends unanswered requests and times out expired operations. */
export function handleTimeouts(context: StepContext): void {
  const { state, nowMs } = context;
  if (nowMs < state.timeoutScanAtMs) return;
  let nextMs = Infinity;
  for (const operation of state.operations.values()) {
    if (operation.deadlineMs <= nowMs) {
      state.operations.delete(operation.id);
      state.counters.requestsTimedOut += 1;
      reply(context, operation.id, timeoutReply(state, operation));
      continue;
    }
    if (operation.retryAtMs <= nowMs) {
      // Exponential backoff, so that retries do not overload slow nodes.
      operation.retryAtMs = nowMs + (nowMs - operation.begunMs);
      state.counters.resends += 1;
      sendToPending(state, operation);
    }
    nextMs = Math.min(nextMs, operation.retryAtMs, operation.deadlineMs);
  }
  state.timeoutScanAtMs = Math.max(nextMs, nowMs + minScanIntervalMs);
}

/** A write that never reached the store phase definitely did not take effect. */
function timeoutReply({ settings }: QuorumState, { phase, write, heard }: Operation): Reply {
  if (phase === 'asking' || write === undefined) return { kind: 'refused', reason: 'no-quorum' };
  const { writeQuorum, requestTimeoutMs } = settings;
  const reason = `${heard.length} of ${writeQuorum} nodes stored it within ${requestTimeoutMs} ms`;
  return { kind: 'unknown', reason };
}
