import { type JsonObject, isObject } from '../../core/json.ts';
import { formatBriefly, formatFields } from '../../core/state-summary.ts';
import type { FollowedValue } from '../../reports/evidence/dependencies.ts';
import type { Message } from '../../reports/explanation/trace.ts';
import { encodeAppended, encodeValue, encodeKey } from '../../systems/json-bytes.ts';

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

/** The kind is that of the innermost message. */
function describeMessage(message: unknown): Pick<Message, 'kind' | 'fields'> {
  if (!isObject(message)) return { kind: 'message', fields: formatBriefly(message) };
  const { kind, message: inner, ...rest } = message;
  if (isObject(inner)) return describeMessage({ ...rest, ...inner });
  const bundled = rest.messages ?? rest.said;
  const [only, second] = Array.isArray(bundled) ? (bundled as unknown[]) : [];
  if (isObject(only) && second === undefined)
    return describeMessage({ ...rest, messages: undefined, said: undefined, ...only });
  return { kind: typeof kind === 'string' ? kind : 'message', fields: formatFields(rest) };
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
