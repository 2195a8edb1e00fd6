import type { Op } from '../../core/history/event.ts';
import { encodeValue, decodeStoredValue } from '../json-bytes.ts';
import { returnedOutcome } from '../custom/outcomes.ts';
import type { RespOperation } from './operations.ts';

/** Sends any operation unchanged to a protocol that has `invoke`. Its result means what a custom client's does. */
export function toInvocation(operation: Op): RespOperation {
  const { op, key = null, value } = operation;
  return {
    args: ['INVOKE', encodeValue({ op, key, value })],
    isRead: op === 'read',
    interpret(reply) {
      if (reply.kind !== 'bulk' || reply.value === null) return undefined;
      return returnedOutcome(operation, decodeStoredValue(reply.value));
    },
  };
}
