import type { Op, Outcome } from '../../../core/history/event.ts';
import type { Json } from '../../../core/json.ts';
import type { IndeterminateReason } from '../../../core/history/reason.ts';
import { encodeValue, encodeKey, decodeStoredValue } from '../../json-bytes.ts';
import type { CallResult } from './grpc-call.ts';
import {
  type Call,
  casCall,
  deleteCall,
  putCall,
  rangeCall,
  readRange,
  readTxn,
} from './messages.ts';

/** The etcd call for an operation, and the interpretation of its response. */
export interface EtcdOperation {
  readonly call: Call;
  /** Whether the operation never changes the store. */
  readonly isRead: boolean;
  /** Throws on a malformed response. */
  interpret(body: Uint8Array): Outcome;
}

export const operationNames = ['read', 'write', 'cas', 'delete'] as const;

/** Maps an operation to its etcd call. Returns undefined if it is unsupported. */
export function etcdOperation(
  { op, key = 'default', value }: Op,
  isSerializable: boolean,
): EtcdOperation | undefined {
  const name = encodeKey(key);
  const done = (): Outcome => ({ phase: 'ok', value });
  switch (op) {
    case 'read':
      return { call: rangeCall(name, isSerializable), isRead: true, interpret: readValue };
    case 'write':
      return { call: putCall(name, encodeValue(value)), isRead: false, interpret: done };
    case 'cas': {
      if (!isPair(value)) return undefined;
      const [from, to] = value;
      const before = from === null ? null : encodeValue(from);
      const call = casCall(name, before, encodeValue(to));
      return { call, isRead: false, interpret: (body) => (readTxn(body) ? done() : mismatch) };
    }
    case 'delete':
      return { call: deleteCall(name), isRead: false, interpret: done };
    default:
      return undefined;
  }
}

const mismatch: Outcome = {
  phase: 'fail',
  reason: 'mismatch',
  error: 'the value is not the expected one',
};

function readValue(body: Uint8Array): Outcome {
  const found = readRange(body);
  return { phase: 'ok', value: found === null ? null : decodeStoredValue(found) };
}

function isPair(value: Json): value is readonly [Json, Json] {
  return Array.isArray(value) && value.length === 2;
}

/**
 * Classifies the result of a call. Anything uncertain is `info`, except for reads, which change
 * nothing.
 */
export function classifyResult(operation: EtcdOperation, result: CallResult): Outcome {
  const indeterminate = (reason: IndeterminateReason, error: string): Outcome => ({
    phase: operation.isRead ? 'fail' : 'info',
    reason,
    error,
  });
  switch (result.kind) {
    case 'ok':
      return interpretBody(operation, result.body);
    case 'unsent':
      return { phase: 'fail', reason: 'unreachable', error: result.error };
    case 'lost':
      return indeterminate(result.reason, result.error);
    case 'status': {
      const error = `${codeNames[result.code] ?? `code ${result.code}`}: ${result.text}`;
      const reason = classifyStatus(result);
      return reason === 'refused' ? { phase: 'fail', reason, error } : indeterminate(reason, error);
    }
  }
}

function interpretBody(operation: EtcdOperation, body: Uint8Array): Outcome {
  try {
    return operation.interpret(body);
  } catch (error) {
    const why = `not an answer of etcd's: ${(error as Error).message}`;
    return { phase: 'info', reason: 'unclear', error: why };
  }
}

/** The gRPC status codes that etcd returns (grpc, `statuscodes.md`). */
const codeNames: Readonly<Record<number, string>> = {
  1: 'cancelled',
  2: 'unknown',
  3: 'invalid argument',
  4: 'deadline exceeded',
  5: 'not found',
  8: 'resource exhausted',
  9: 'failed precondition',
  11: 'out of range',
  12: 'unimplemented',
  13: 'internal',
  14: 'unavailable',
  16: 'unauthenticated',
};

/** Maps an error status to the reason recorded in the history. */
export function classifyStatus({ code, text }: Status): IndeterminateReason | 'refused' {
  if (isRefusal(code, text)) return 'refused';
  return code === 4 || text.includes('timed out') ? 'timeout' : 'unclear';
}

type Status = Extract<CallResult, { readonly kind: 'status' }>;

/**
 * Whether etcd rejected the request before proposing it: it was malformed, or too many were in
 * flight. Timeouts and leader changes have the code `unavailable`, and are indeterminate. So is
 * "database space exceeded", since the write may have been applied.
 */
function isRefusal(code: number, text: string): boolean {
  if (code === 3 || code === 12 || code === 16) return true;
  return code === 8 && text.includes('too many requests');
}
