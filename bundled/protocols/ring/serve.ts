import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { Reply, Step } from '../../../core/protocol/protocol.ts';
import { applyCommand, readKey } from '../kv/index.ts';
import type { Forward } from './messages.ts';
import { enqueue } from './outbox.ts';
import { maxSlotBytes, servableKeys, slotOf } from './slots.ts';
import type { RingState } from './state.ts';

/**
 * Executes a single-key request locally and returns its reply, or null if this node does not
 * currently serve the key.
 */
export function serve(state: RingState, request: Step): Reply | null {
  const keys = servableKeys(state.slots[slotOf(request.key)]);
  if (keys === null) return null;
  state.counters.carriedOut += 1;
  if (request.op === 'get') return readKey(keys, request.key);
  if (request.op !== 'del' && keys.sizeBytes >= maxSlotBytes) {
    return { kind: 'refused', reason: 'overloaded' };
  }
  const reply = applyCommand(keys, 0, request);
  if (reply.kind === 'ok') state.unwritten.push({ kind: 'write', request });
  return reply;
}

/**
 * Executes a forwarded request. A write takes effect at most once, even if it is delivered
 * repeatedly.
 */
export function serveForward(state: RingState, from: NodeId, forward: Forward): void {
  const { number, request } = forward;
  const peer = state.peers.get(from);
  if (peer === undefined || number < peer.floor) return;
  let reply = request.op === 'get' ? serve(state, request) : peer.answers.get(number);
  if (reply === undefined) {
    // Responses are cached only in memory, so an earlier incarnation may have executed the request.
    const reason = `${state.self} has started again since`;
    reply = forward.life === state.life ? serve(state, request) : { kind: 'unknown', reason };
    peer.answers.set(number, reply);
  }
  enqueue(state, from, { kind: 'answer', life: peer.life, number, reply });
}

/** Drops cached responses that can no longer be requested. */
export function pruneResponses({ peers }: RingState): void {
  for (const { answers, floor } of peers.values()) {
    for (const number of answers.keys()) if (number < floor) answers.delete(number);
  }
}
