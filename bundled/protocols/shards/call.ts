import type { Reply, Request } from '../../../core/protocol/protocol.ts';
import type { PendingCall, Call, StepContext } from './state.ts';

/**
 * Sends a request to a shard through the local replica, which forwards it to the shard's leader.
 */
export function callShard(context: StepContext, shard: number, request: Request, call: Call): void {
  const { state, shards, nowMs } = context;
  const id = ++state.numbers;
  const dueMs = nowMs + chooseTimeoutMs(context, shard, call);
  state.calls.set(id, { call, shard, sinceMs: nowMs, dueMs });
  scheduleTickBy(context, dueMs);
  shards.step(state, shard, { kind: 'request', id, request }, context);
}

function chooseTimeoutMs(context: StepContext, shard: number, call: Call): number {
  // A single-shard write is not idempotent, so it is never retried.
  if (call.kind === 'alone') return Infinity;
  const timeoutMs = shardTimeoutMs(context, shard);
  if (call.kind !== 'prepare') return timeoutMs;
  const operation = context.state.operations.get(call.operation);
  return Math.max(timeoutMs, operation?.minPrepareTimeoutMs ?? 0);
}

function shardTimeoutMs({ state }: StepContext, shard: number): number {
  return state.timeoutsMs[shard] ?? state.settings.resendMs;
}

/**
 * Adapts a shard's timeout as TCP does: twice the response time, doubled again after each timeout.
 * This keeps retries from overloading a slow shard.
 */
export function adaptTimeout(
  context: StepContext,
  { shard, sinceMs }: PendingCall,
  { kind }: Reply,
): void {
  if (kind === 'refused') return;
  const { state, nowMs } = context;
  const { resendMs, requestTimeoutMs } = state.settings;
  const before = shardTimeoutMs(context, shard);
  const twiceMs = 2 * (nowMs - sinceMs);
  const timeoutMs = Math.max(twiceMs, kind === 'ok' ? before / 2 : before);
  state.timeoutsMs[shard] = Math.max(resendMs, Math.min(timeoutMs, requestTimeoutMs));
}

/** Schedules a tick no later than `atMs`. */
export function scheduleTickBy({ state }: Pick<StepContext, 'state'>, atMs: number): void {
  state.timeoutScanAtMs = Math.min(state.timeoutScanAtMs, atMs);
}
