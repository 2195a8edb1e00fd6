import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { Reply, Request, Step } from '../../../core/protocol/protocol.ts';
import { type Fields, hasFields, isStringArray, isNatural, isObject, isString } from '../fields.ts';
import { isRequest } from '../replica/command.ts';
import { isReply } from '../replica/message.ts';

/** The nodes that own keys. The newest membership wins, ordered by `version` and then `by`. */
export interface Membership {
  readonly version: number;
  readonly by: NodeId;
  readonly members: readonly NodeId[];
}

/** A client request forwarded to the key's owner. */
export interface Forward {
  readonly kind: 'forward';
  /** The incarnation of the owner that the request is addressed to. */
  readonly life: number;
  readonly number: number;
  readonly request: Step;
}

export interface ForwardResponse {
  readonly kind: 'answer';
  /** The incarnation of the forwarding node. */
  readonly life: number;
  readonly number: number;
  /** Null if the slot is not on this node, in which case the request had no effect. */
  readonly reply: Reply | null;
}

/** Transfers a slot and its ownership to the receiver. */
export interface Handover {
  readonly kind: 'handover';
  readonly slot: number;
  readonly epoch: number;
  readonly keys: string;
}

/** Confirms that a slot is durable on its new owner. */
export interface HandoverAck {
  readonly kind: 'taken';
  readonly slot: number;
  readonly epoch: number;
}

export type BatchItem = Forward | ForwardResponse | Handover | HandoverAck;

/** A batch of everything that one step sends to one node. An empty batch is a heartbeat. */
export interface RingMessage {
  /** The sender's incarnation number. */
  readonly life: number;
  /** The sender no longer waits for forwards with a lower number. */
  readonly floor: number;
  readonly roster: Membership;
  readonly said: readonly BatchItem[];
}

/** Whether a request reads or writes a single key. */
export function isKeyRequest(request: Request): request is Step {
  return 'key' in request && request.op !== 'lookup';
}

const fields: Fields<BatchItem['kind']> = {
  forward: {
    life: isNatural,
    number: isNatural,
    request: (value) => isRequest(value) && isKeyRequest(value),
  },
  answer: {
    life: isNatural,
    number: isNatural,
    reply: (value) => value === null || isReply(value),
  },
  handover: { slot: isNatural, epoch: isNatural, keys: isString },
  taken: { slot: isNatural, epoch: isNatural },
};

/** Checks that an untrusted value has the structure and types of a message. */
export function isRingMessage(value: unknown): value is RingMessage {
  if (!isObject(value) || !isNatural(value.life) || !isNatural(value.floor)) return false;
  const { roster, said: items } = value;
  return (
    isMembership(roster) && Array.isArray(items) && items.every((each) => hasFields(each, fields))
  );
}

function isMembership(value: unknown): boolean {
  if (!isObject(value)) return false;
  return isNatural(value.version) && isString(value.by) && isStringArray(value.members);
}
