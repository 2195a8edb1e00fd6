import type { Outcome } from '../../core/event.ts';
import type { IndeterminateReason } from '../../core/reason.ts';
import type { RespReply } from '../../core/wire/resp-reply.ts';
import { type RespOperation, classifyReply, toOutcome } from './operations.ts';

const reading: RespOperation = {
  args: [],
  isRead: true,
  interpret: (reply) => (reply.kind === 'bulk' ? { phase: 'ok', value: reply.value } : undefined),
};

const writing: RespOperation = {
  args: [],
  isRead: false,
  interpret: (reply) =>
    reply.kind === 'status' && reply.text === 'OK' ? { phase: 'ok', value: null } : undefined,
};

export type LoadOutcome =
  | Outcome
  /** A protocol violation: no further reply on this connection can be trusted. */
  | { readonly phase: 'surprise'; readonly reason: IndeterminateReason; readonly error: string };

/** Classifies the reply to a GET or SET of a load client in the same way as `dtest run`. */
export function classifyLoadReply(isRead: boolean, reply: RespReply): LoadOutcome {
  const operation = isRead ? reading : writing;
  const result = classifyReply(operation, reply);
  if (result.kind === 'surprise') return { ...result, phase: 'surprise' };
  return toOutcome(operation, result);
}
