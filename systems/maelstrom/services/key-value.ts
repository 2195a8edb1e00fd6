import type { Json, JsonObject } from '../../../core/json.ts';
import { sameData } from '../../../core/collections/same-data.ts';
import { failure, missingKey } from './service.ts';

/** A reply, and the key's new value if the request changes it. */
export interface RequestResult {
  readonly reply: JsonObject;
  readonly write?: Json;
}

/**
 * Evaluates a key-value request against the key's value (undefined if missing). The stores differ
 * only in which version they pass.
 */
export function evaluateRequest(request: JsonObject, current: Json | undefined): RequestResult {
  const { type, value = null, from = null, to = null } = request;
  switch (type) {
    case 'read':
      return { reply: current === undefined ? missingKey : { type: 'read_ok', value: current } };
    case 'write':
      return { reply: { type: 'write_ok' }, write: value };
    case 'cas':
      if (current === undefined && request.create_if_not_exists !== true)
        return { reply: missingKey };
      if (current === undefined || sameData(current, from)) {
        return { reply: { type: 'cas_ok' }, write: to };
      }
      return {
        reply: failure(
          22,
          `current value ${JSON.stringify(current)} is not ${JSON.stringify(from)}`,
        ),
      };
    default:
      return { reply: failure(10, `expected read, write or cas, got ${JSON.stringify(type)}`) };
  }
}
