import type { Reply } from '../../../core/protocol/protocol.ts';
import { hashOf } from '../placement/hash.ts';
import { stepOverlay } from './step-overlay.ts';
import {
  sendToPending,
  finishReadPhase,
  endOperation,
  newOperation,
  resendsPerLookup,
} from './operations.ts';
import { scheduleReplication } from './storage.ts';
import type { DhtState, Operation, StepContext } from './state.ts';

/** Minimum time between scans, so that many pending operations or keys are handled in one batch. */
const minScanIntervalMs = 10;

/** Resends unanswered requests and times out expired operations. */
export function handleTimeouts<Inner, Message>(context: StepContext<Inner, Message>): void {
  const { state, nowMs } = context;
  if (nowMs < state.timeoutScanAtMs) return;
  // Operations that start during the scan lower this time themselves.
  state.timeoutScanAtMs = Infinity;
  for (const operation of [...state.operations.values()]) {
    if (operation.deadlineMs <= nowMs) timeOutOperation(context, operation);
    else if (operation.retryAtMs <= nowMs) retryOperation(context, operation);
    if (!state.operations.has(operation.number)) continue;
    state.timeoutScanAtMs = Math.min(
      state.timeoutScanAtMs,
      operation.retryAtMs,
      operation.deadlineMs,
    );
  }
  state.timeoutScanAtMs = Math.max(state.timeoutScanAtMs, nowMs + minScanIntervalMs);
}

function retryOperation<Inner, Message>(
  context: StepContext<Inner, Message>,
  operation: Operation,
): void {
  const { state, nowMs } = context;
  const { resendMs } = state.settings;
  const { number, key, phase, cell, responded, task } = operation;
  operation.retryAtMs = nowMs + resendMs;
  state.counters.resends += 1;
  const isEnough = task === 'get' ? cell.value !== null : responded.length > 0;
  if (phase === 'asking' && isEnough) {
    finishReadPhase(context, operation);
    return;
  }
  if (phase !== 'seeking') sendToPending(context, operation);
  if (operation.seekAtMs > nowMs || !state.operations.has(number)) return;
  operation.seekAtMs = nowMs + resendsPerLookup * resendMs;
  stepOverlay(context, { kind: 'seek', id: number, point: hashOf(key) });
}

function timeOutOperation<Inner, Message>(
  context: StepContext<Inner, Message>,
  operation: Operation,
): void {
  const { state, nowMs } = context;
  stepOverlay(context, { kind: 'forget', id: operation.number });
  const { task, key, number } = operation;
  if (task !== 'place') state.counters.requestsTimedOut += 1;
  else if (state.held.get(key)?.placing === number) scheduleReplication(state, key, nowMs);
  endOperation(context, operation, timeoutReply(state, operation));
}

/** A write that was never sent to a replica definitely did not take effect. */
function timeoutReply(
  { settings }: DhtState<unknown>,
  { phase, responded, replicas }: Operation,
): Reply {
  if (phase !== 'keeping') return { kind: 'refused', reason: 'no-quorum' };
  const within = `within ${settings.requestTimeoutMs} ms`;
  return {
    kind: 'unknown',
    reason: `${responded.length} of ${replicas.length} nodes kept it ${within}`,
  };
}

/** Maximum number of keys that are replicated concurrently. */
const maxReplications = 256;

/** Looks up the replicas of all keys that are due for replication, and stores the keys there. */
export function replicateDueKeys<Inner, Message>(context: StepContext<Inner, Message>): void {
  const { state, nowMs } = context;
  if (nowMs < state.placeAtMs) return;
  state.placeAtMs = Infinity;
  for (const [key, held] of state.held) {
    if (held.placeAtMs <= nowMs && state.operations.size < maxReplications) {
      held.placeAtMs = Infinity;
      const operation = newOperation(context, { task: 'place', client: null, key, value: null });
      held.placing = operation.number;
      stepOverlay(context, { kind: 'seek', id: operation.number, point: hashOf(key) });
    }
    state.placeAtMs = Math.min(state.placeAtMs, held.placeAtMs);
  }
  state.placeAtMs = Math.max(state.placeAtMs, nowMs + minScanIntervalMs);
}
