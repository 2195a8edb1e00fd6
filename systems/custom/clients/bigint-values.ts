/* Converts between the bigints of a user's functions and the JSON values of a history. */
import { encodeInteger, isLargeInteger } from '../../../core/exact-json.ts';
import type { Json } from '../../../core/json.ts';

/** Clients that have returned a large bigint, and therefore expect one back, for example as a token. */
const bigintClients = new WeakSet<object>();

/**
 * Converts the BigInts in a custom client's result to numbers, or to decimal strings if they are
 * too large. In that case it remembers the client, so that `decodeArguments` passes such values
 * back as BigInts.
 */
export function encodeResult(client: object, result: unknown): Json | undefined {
  return mapLeaves(result, (leaf) => {
    if (typeof leaf !== 'bigint') return leaf;
    const encoded = encodeInteger(leaf);
    if (typeof encoded === 'string') bigintClients.add(client);
    return encoded;
  }) as Json | undefined;
}

/**
 * Converts large integers in an operation's arguments back to BigInts, if the client has returned
 * any.
 */
export function decodeArguments(client: object, args: Json): unknown {
  if (!bigintClients.has(client)) return args;
  return mapLeaves(args, (leaf) => (isLargeInteger(leaf) ? BigInt(leaf) : leaf));
}

function mapLeaves(value: unknown, convert: (leaf: unknown) => unknown): unknown {
  if (Array.isArray(value)) return value.map((each) => mapLeaves(each, convert));
  if (typeof value !== 'object' || value === null || 'toJSON' in value) return convert(value);
  const fields = Object.entries(value).map(([name, each]) => [name, mapLeaves(each, convert)]);
  return Object.fromEntries(fields);
}
