import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { Value } from '../../../core/protocol/protocol.ts';
import { splitIntoBundles } from '../bundles.ts';
import { sizeOfRequest } from './command.ts';
import type { ForwardingMessage } from './message.ts';
import type { ReplicaState, StepContext } from './state.ts';

/**
 * Queues a forwarded request or reply until the end of the turn. It is then sent `early`, because
 * it does not depend on this node's disk.
 */
export function addToOutbox<Inner>(
  { outbox }: ReplicaState<Inner>,
  to: NodeId,
  message: ForwardingMessage,
): void {
  const waiting = outbox.get(to);
  if (waiting === undefined) outbox.set(to, [message]);
  else waiting.push(message);
}

/** Sends the buffered messages, bundled by recipient. */
export function flushOutbox<Inner, Message>({ state, effects }: StepContext<Inner, Message>): void {
  // Clearing a map allocates a new table, even if it is empty.
  if (state.outbox.size === 0) return;
  for (const [to, messages] of state.outbox) {
    for (const bundle of splitIntoBundles(messages, sizeOf)) {
      const [first, second] = bundle;
      if (first === undefined) continue;
      const message =
        second === undefined ? first : ({ kind: 'bundle', messages: bundle } as const);
      effects.push({ kind: 'send', to, message, early: true });
    }
  }
  state.outbox.clear();
}

/** Estimates a message's size from its variable-length fields. */
function sizeOf(message: ForwardingMessage): number {
  if (message.kind === 'forwarded') {
    const { reply } = message;
    return reply.kind === 'ok' ? sizeOfValue(reply.value) : 0;
  }
  const { request } = message;
  if (request.op === 'txn') return sizeOfRequest(request);
  const key = 'key' in request ? request.key.length : 0;
  const value = 'value' in request ? request.value.length : 0;
  return request.op === 'cas' ? key + (request.from?.length ?? 0) + request.to.length : key + value;
}

function sizeOfValue(value: Value | readonly Value[]): number {
  if (typeof value === 'string') return value.length;
  if (value === null || typeof value === 'number') return 0;
  return value.reduce<number>((sum, each) => sum + sizeOfValue(each), 0);
}
