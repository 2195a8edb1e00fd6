import { validateHeaderName, validateHeaderValue } from 'node:http';
import type { Json } from '../../../core/json.ts';
import { discoverInHeaders } from '../../../core/secrets/discover.ts';
import { isSecretName } from '../../../core/secrets/positions.ts';
import { assertMatches, isNumber, isString, recordOf, shape } from '../shapes.ts';

type HeaderValues = Readonly<Record<string, string>>;

/** HTTP headers, or a function that computes them for each request. It omits those that are `undefined`. */
export type HttpHeaders =
  | HeaderValues
  | ((request: OutgoingRequest) => Readonly<Record<string, string | number | undefined>>);

/** A request that is about to be sent. */
interface OutgoingRequest {
  readonly method: string;
  /** The full URL, with the query. */
  readonly url: string;
  readonly body: string | undefined;
  /** The arguments of the operation, such as `key` and `from`. Empty for `node.request`. */
  readonly args: Readonly<Record<string, Json>>;
}

const resultShape = shape(
  'an object of strings',
  recordOf(isString, isNumber, (value) => value === undefined),
);

/** A signature differs in every request, and masking all of them would take ever longer. */
const maxLearnedSecrets = 64;
const learnedSecrets = new WeakMap<object, Set<string>>();

/** Returns the headers of a request. Throws if a function does, or returns an invalid header. */
export function resolveHeaders(
  headers: HttpHeaders | undefined,
  request: OutgoingRequest,
): HeaderValues {
  if (typeof headers !== 'function') return headers ?? {};
  const result = headers(request);
  assertMatches(result, resultShape, 'the result of `headers`');
  const learned = learnedSecrets.get(headers) ?? new Set();
  learnedSecrets.set(headers, learned);
  const values: Record<string, string> = {};
  for (const [name, given] of Object.entries(result)) {
    if (given === undefined) continue;
    const value = String(given);
    validateHeaderName(name);
    validateHeaderValue(name, value);
    values[name] = value;
    if (!isSecretName(name) || learned.has(value) || learned.size >= maxLearnedSecrets) continue;
    learned.add(value);
    discoverInHeaders({ [name]: value });
  }
  return values;
}
