import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { Reply } from '../../../core/protocol/protocol.ts';
import type { BackendResponse, BackendRequest } from './messages.ts';
import type { StepContext } from './state.ts';

/** Sends a request immediately, because it does not depend on this node's disk. */
export function sendRequest({ effects }: StepContext, to: NodeId, message: BackendRequest): void {
  effects.push({ kind: 'send', to, message, early: true });
}

/**
 * Sends a response once all earlier writes are durable. A backend with a stalled disk therefore
 * fails its health checks.
 */
export function sendResponse(
  { state, effects }: StepContext,
  to: NodeId,
  message: BackendResponse,
): void {
  if (to === state.self) state.toItself.push({ persist: state.persists, answer: message });
  else effects.push({ kind: 'send', to, message });
}

/**
 * Replies to a client immediately: the result depends only on the disks of backends, which have
 * already synced.
 */
export function reply({ effects }: StepContext, id: number, result: Reply): void {
  effects.push({ kind: 'reply', id, reply: result, early: true });
}
