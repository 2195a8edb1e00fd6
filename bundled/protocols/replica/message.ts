import type { Reply } from '../../../core/protocol/protocol.ts';
import { isNatural, isObject } from '../fields.ts';
import { isReplyValue } from '../kv/index.ts';
import { type ReplicaRequest, isRequest } from './command.ts';

/** The messages between replicas: consensus messages, and forwarded requests with their replies. */
export type ReplicaMessage<Message> =
  | { readonly kind: 'agree'; readonly message: Message }
  | ForwardingMessage
  | Bundle;

export type ForwardingMessage = Forward | ForwardReply;

/** Several forwarding messages for one node from the same turn. */
export interface Bundle {
  readonly kind: 'bundle';
  readonly messages: readonly ForwardingMessage[];
}

/** A client request forwarded to the leader. */
export interface Forward {
  readonly kind: 'forward';
  /** The sender's incarnation id. Numbering restarts with each incarnation. */
  readonly boot: string;
  readonly number: number;
  /** The lowest number that the sender still waits for. */
  readonly oldest: number;
  /** The term in which the sender believes the recipient to be the leader. */
  readonly term: number;
  readonly request: ReplicaRequest;
}

/** The reply to a forwarded request. */
export interface ForwardReply {
  readonly kind: 'forwarded';
  readonly boot: string;
  readonly number: number;
  readonly reply: Reply;
}

/**
 * Checks that an untrusted value is a valid message between replicas: a forwarded request or reply,
 * a bundle of those, or a consensus message that `isMessage` accepts.
 */
export function isReplicaMessage<Message>(
  value: unknown,
  isMessage: (inner: unknown) => inner is Message,
): value is ReplicaMessage<Message> {
  if (!isObject(value)) return false;
  if (value.kind === 'agree') return isMessage(value.message);
  if (value.kind !== 'bundle') return isForwardingMessage(value);
  const { messages } = value;
  return (
    Array.isArray(messages) && messages.every((each) => isObject(each) && isForwardingMessage(each))
  );
}

function isForwardingMessage(message: Readonly<Record<string, unknown>>): boolean {
  if (typeof message.boot !== 'string' || !isNatural(message.number)) return false;
  if (message.kind === 'forward') {
    const { oldest, term, request } = message;
    return isNatural(oldest) && isNatural(term) && isRequest(request);
  }
  return message.kind === 'forwarded' && isReply(message.reply);
}

const reasons = new Set([
  'not-leader',
  'cas-mismatch',
  'wrong-type',
  'below-zero',
  'no-session',
  'overloaded',
  'under-way',
  'impossible',
  'gave-up',
]);

/** Whether an untrusted value is a valid reply to a client request. */
export function isReply(value: unknown): value is Reply {
  if (!isObject(value)) return false;
  const { value: result, reason, leader } = value;
  switch (value.kind) {
    case 'ok':
      return isReplyValue(result);
    case 'refused':
      return (
        typeof reason === 'string' &&
        reasons.has(reason) &&
        (leader === undefined || typeof leader === 'string')
      );
    default:
      return value.kind === 'unknown' && typeof reason === 'string';
  }
}
