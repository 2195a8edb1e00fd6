import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { StoreMessage } from './messages.ts';
import type { StepContext } from './state.ts';

/** Sends a message immediately, because it does not depend on this node's disk. */
export function send<Inner, Message>(
  { effects }: StepContext<Inner, Message>,
  to: NodeId,
  message: StoreMessage,
): void {
  effects.push({ kind: 'send', to, message, early: true });
}
