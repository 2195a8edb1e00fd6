import { formatBriefly, formatFields } from '../../core/state-summary.ts';
import type { Message } from '../../reports/explanation/run-trace.ts';
import { listWrites } from '../../reports/explanation/provenance.ts';
import type { Violation } from '../../reports/explanation/violation.ts';
import { encodeAppended, encodeValue, encodeKey } from '../../systems/json-bytes.ts';

type Fields = Readonly<Record<string, unknown>>;

/**
 * Creates a function that describes a message of any protocol, and detects whether it carries a
 * write of the counterexample.
 */
export function createMessageReader({
  operations,
}: Violation): (message: unknown) => Pick<Message, 'kind' | 'fields' | 'carries'> {
  const writes = operations.flatMap(({ invoke }) =>
    listWrites(invoke).map(({ key, value, isElement }) => ({
      index: invoke.index,
      key: encodeKey(key),
      bytes: isElement ? encodeAppended(value) : encodeValue(value),
    })),
  );
  return (message) => ({
    ...describeMessage(message),
    carries: writes.filter((write) => containsWrite(message, write)).map(({ index }) => index),
  });
}

/** The kind is that of the innermost message. */
function describeMessage(message: unknown): Pick<Message, 'kind' | 'fields'> {
  if (!isFields(message)) return { kind: 'message', fields: formatBriefly(message) };
  const { kind, message: inner, ...rest } = message;
  if (isFields(inner)) return describeMessage({ ...rest, ...inner });
  const bundled = rest.messages ?? rest.said;
  const [only, second] = Array.isArray(bundled) ? (bundled as unknown[]) : [];
  if (isFields(only) && second === undefined)
    return describeMessage({ ...rest, messages: undefined, said: undefined, ...only });
  return { kind: typeof kind === 'string' ? kind : 'message', fields: formatFields(rest) };
}

function containsWrite(
  part: unknown,
  write: { readonly key: string; readonly bytes: string },
): boolean {
  if (typeof part !== 'object' || part === null) return false;
  const { key, value, to, cell } = part as Fields;
  if (key === write.key && (isFields(cell) ? cell.value : (value ?? to)) === write.bytes)
    return true;
  return Object.values(part).some((each) => containsWrite(each, write));
}

function isFields(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
