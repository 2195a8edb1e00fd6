import type { Op, Outcome } from '../../core/history/event.ts';
import type { Json } from '../../core/json.ts';
import type { IndeterminateReason, Reason } from '../../core/history/reason.ts';
import type { RespCommand } from '../../core/wire/resp-connection.ts';
import type { RespReply } from '../../core/wire/resp-reply.ts';
import { encodeAppended, encodeValue, encodeKey, decodeStoredValue } from '../json-bytes.ts';

/** The RESP command for an operation, and the interpretation of its reply. */
export interface RespOperation {
  readonly args: RespCommand;
  /** Preceding commands that get a status reply, such as those of a transaction before EXEC. */
  readonly before?: readonly RespCommand[];
  /** Whether the operation never changes the store. */
  readonly isRead: boolean;
  /** Returns the outcome for an expected reply, and undefined for any other. */
  interpret(reply: RespReply): Outcome | undefined;
}

export const operationNames = [
  'read',
  'write',
  'cas',
  'append',
  'add',
  'add-and-get',
  'delete',
] as const;

/** Maps an operation to its RESP command. Returns undefined if it is unsupported. */
export function respOperation({ op, key = 'default', value }: Op): RespOperation | undefined {
  const name = encodeKey(key);
  switch (op) {
    case 'get':
    case 'read':
      return { args: ['GET', name], isRead: true, interpret: readValue };
    case 'put':
    case 'write':
      return writeOperation(['SET', name, encodeValue(value)], okIfStatus(value));
    case 'cas': {
      if (!isPair(value)) return undefined;
      const [from, to] = value;
      if (from === null) return writeOperation(['SETNX', name, encodeValue(to)], okIfSet(value));
      return writeOperation(['CAS', name, encodeValue(from), encodeValue(to)], okIfStatus(value));
    }
    // A grow-only set is stored as a list whose order is ignored.
    case 'add':
    case 'append':
      return writeOperation(['APPEND', name, encodeAppended(value)], okIfInteger(value));
    case 'add-and-get':
      if (value !== 1) return undefined;
      return writeOperation(['INCR', name], (reply) =>
        reply.kind === 'integer' ? { phase: 'ok', value: reply.value } : undefined,
      );
    case 'delete':
      return writeOperation(['DEL', name], okIfInteger(value));
    case 'locate':
      return { args: ['LOOKUP', name], isRead: true, interpret: parseLocation };
    case 'lookup':
      return { args: ['LOOKUP', name], isRead: true, interpret: parseOwner };
    default:
      return undefined;
  }
}

function isPair(value: Json): value is readonly [Json, Json] {
  return Array.isArray(value) && value.length === 2;
}

function writeOperation(
  args: readonly string[],
  interpret: (reply: RespReply) => Outcome | undefined,
): RespOperation {
  return { args, isRead: false, interpret };
}

function readValue(reply: RespReply): Outcome | undefined {
  if (reply.kind !== 'bulk') return undefined;
  return { phase: 'ok', value: reply.value === null ? null : decodeStoredValue(reply.value) };
}

/**
 * Parses the key's owner, the hop count, and the distances of the owner and the queried node from
 * the key.
 */
function parseOwner(reply: RespReply): Outcome | undefined {
  if (reply.kind !== 'array') return undefined;
  const [owner, ...numbers] = reply.items ?? [];
  const [hops, distance, ownDistance] = numbers.map((each) =>
    each.kind === 'integer' ? each.value : undefined,
  );
  if (owner?.kind !== 'bulk' || owner.value === null) return undefined;
  if (hops === undefined || distance === undefined || ownDistance === undefined) return undefined;
  return { phase: 'ok', value: { owner: owner.value, hops, distance, ownDistance } };
}

/** Parses the key's owner and the current members. */
function parseLocation(reply: RespReply): Outcome | undefined {
  if (reply.kind !== 'array' || !reply.items?.every((each) => each.kind === 'bulk'))
    return undefined;
  const [owner = null, ...members] = reply.items.map((each) => each.value);
  return { phase: 'ok', value: { owner, members } };
}

function okIfStatus(value: Json): (reply: RespReply) => Outcome | undefined {
  return (reply) =>
    reply.kind === 'status' && reply.text === 'OK' ? { phase: 'ok', value } : undefined;
}

function okIfInteger(value: Json): (reply: RespReply) => Outcome | undefined {
  return (reply) => (reply.kind === 'integer' ? { phase: 'ok', value } : undefined);
}

function okIfSet(value: Json): (reply: RespReply) => Outcome | undefined {
  return (reply) => {
    if (reply.kind !== 'integer') return undefined;
    if (reply.value === 1) return { phase: 'ok', value };
    return reply.value === 0
      ? { phase: 'fail', reason: 'mismatch', error: 'CASFAIL the key exists' }
      : undefined;
  };
}

/**
 * The result of one attempt at an operation.
 * - `done`: the store has decided, and a session would remember the result.
 * - `refused`: this attempt definitely had no effect, although other attempts may have.
 * - `doubt`: it may have taken effect, or may still do so.
 * - `surprise`: like `doubt`, and the server violated the protocol.
 */
export type AttemptResult =
  | { readonly kind: 'done'; readonly outcome: Outcome }
  | { readonly kind: 'refused'; readonly reason: Reason; readonly error: string }
  | {
      readonly kind: 'doubt' | 'surprise';
      readonly reason: IndeterminateReason;
      readonly error: string;
    };

/** Errors from the state machine: the command does not apply to the current value or its type. */
const decisions: ReadonlyMap<string, Reason> = new Map([
  ['CASFAIL', 'mismatch'],
  ['WRONGTYPE', 'refused'],
  ['BELOWZERO', 'mismatch'],
]);

/** Errors that guarantee that the node did not append the command to a log. */
const refusals = new Set([
  'NOTLEADER',
  'BUSY',
  'NOSESSION',
  'NOQUORUM',
  'NOBACKEND',
  'LOCKED',
  'UNSUPPORTED',
  'REFUSED',
  // Redis errors: it is loading, cannot persist, is out of memory, or is a replica.
  'LOADING',
  'MISCONF',
  'OOM',
  'READONLY',
]);

/** Classifies a RESP reply as the result of one attempt at an operation. */
export function classifyReply(
  operation: RespOperation,
  reply: RespReply | undefined,
): AttemptResult {
  const outcome = reply && operation.interpret(reply);
  if (outcome !== undefined) return { kind: 'done', outcome };
  if (reply?.kind !== 'error') return unexpectedReply(reply);
  const { text } = reply;
  const code = text.split(' ', 1)[0] ?? '';
  const decision = decisions.get(code);
  if (decision !== undefined) {
    return { kind: 'done', outcome: { phase: 'fail', reason: decision, error: text } };
  }
  return refusals.has(code)
    ? { kind: 'refused', reason: 'refused', error: text }
    : { kind: 'doubt', reason: 'unclear', error: text };
}

/** Creates the result of an attempt whose reply was not understood. */
export function unexpectedReply(reply: RespReply | undefined): AttemptResult {
  const error = `unexpected reply: ${JSON.stringify(reply)}`;
  return { kind: 'surprise', reason: 'unclear', error };
}

/**
 * Converts a single attempt to an outcome. An indeterminate read changed nothing, so it counts as
 * failed.
 */
export function toOutcome({ isRead }: RespOperation, result: AttemptResult): Outcome {
  if (result.kind === 'done') return result.outcome;
  const { error } = result;
  if (result.kind === 'refused' || isRead) return { phase: 'fail', reason: result.reason, error };
  return { phase: 'info', reason: result.reason, error };
}
