import type { NodeId } from '../../../core/cluster/node-id.ts';
import { updateHealth } from './health.ts';
import { sendRequest } from './send.ts';
import type { BalancerState, StepContext } from './state.ts';

/** Finishes the current round of health checks and starts the next, if it is due. */
export function checkBackends(context: StepContext): void {
  const { state, nowMs } = context;
  const { checks, pool, settings, life, drain } = state;
  if (nowMs < checks.nextAtMs) return;
  const isFirst = checks.number === 0;
  checks.number += 1;
  checks.nextAtMs = nowMs + settings.checkMs;
  for (const backend of pool.backends) {
    const before = backend.health;
    if (!isFirst) backend.health = updateHealth(before, checks.well.has(backend.id), settings);
    if (backend.health.isUp !== before.isUp) state.counters.poolChanges += 1;
    sendRequest(context, backend.id, { kind: 'check', life, id: checks.number, drain });
  }
  checks.well.clear();
}

/**
 * Records that a backend responded. Only a response to the current health check counts as a pass.
 */
export function handleCheckResponse({ checks }: BalancerState, from: NodeId, number: number): void {
  checks.heardIn.set(from, checks.number);
  if (number === checks.number) checks.well.add(from);
}
