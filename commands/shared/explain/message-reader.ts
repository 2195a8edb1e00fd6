import { type JsonObject, isObject } from '../../../core/json.ts';
import type { FollowedValue } from '../../../diagnosis/evidence/dependencies.ts';
import type { Message } from '../../../diagnosis/trace.ts';
import { describeMessage } from '../../../reports/messages/collect.ts';
import { encodeAppended, encodeValue, encodeKey } from '../../../systems/json-bytes.ts';

/** Creates a function that describes a message of any protocol, and finds the followed values in it. */
export function createMessageReader(
  followed: readonly FollowedValue[],
): (message: unknown) => Pick<Message, 'kind' | 'fields' | 'carries'> {
  const writes = followed.map(({ key, value, isElement }) => ({
    key: encodeKey(key),
    bytes: isElement ? encodeAppended(value) : encodeValue(value),
  }));
  return (message) => ({
    ...describeMessage(message),
    carries: writes.flatMap((write, at) => (containsWrite(message, write) ? at : [])),
  });
}

function containsWrite(
  part: unknown,
  write: { readonly key: string; readonly bytes: string },
): boolean {
  if (typeof part !== 'object' || part === null) return false;
  const { key, value, to, cell } = part as JsonObject;
  if (key === write.key && (isObject(cell) ? cell.value : (value ?? to)) === write.bytes)
    return true;
  return Object.values(part).some((each) => containsWrite(each, write));
}
