import { validateHeaderName, validateHeaderValue } from 'node:http';
import type { Json } from '../../../core/json.ts';
import { discoverInHeaders } from '../../../core/secrets/discover.ts';
import { listGeneratedParts } from '../../../core/secrets/generated.ts';
import { addSecret } from '../../../core/secrets/mask.ts';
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

/**
 * A signature differs in every request, and masking all of them would take ever longer. Each header
 * has its own limit, so that a signature does not keep a renewed token from being masked.
 */
const maxValuesPerHeader = 64;
const learnedValues = new WeakMap<object, Map<string, Set<string>>>();

/** Returns the headers of a request. Throws if a function does, or returns an invalid header. */
export function resolveHeaders(
  headers: HttpHeaders | undefined,
  request: OutgoingRequest,
): HeaderValues {
  if (typeof headers !== 'function') return headers ?? {};
  const result = headers(request);
  assertMatches(result, resultShape, 'the result of `headers`');
  const learnedByName = learnedValues.getOrInsertComputed(headers, () => new Map());
  const values: Record<string, string> = {};
  for (const [name, given] of Object.entries(result)) {
    if (given === undefined) continue;
    const value = String(given);
    validateHeaderName(name);
    validateHeaderValue(name, value);
    values[name] = value;
    const learned = learnedByName.getOrInsertComputed(name, () => new Set());
    if (learned.has(value) || learned.size >= maxValuesPerHeader) continue;
    learned.add(value);
    learnSecrets(name, value, request);
  }
  return values;
}

/** Returns the headers of both. Those of `preferred` replace others of the same name. */
export function mergeHeaders(others: HttpHeaders, preferred: HttpHeaders): HttpHeaders {
  if (typeof others !== 'function' && typeof preferred !== 'function')
    return { ...others, ...preferred };
  return (request) => ({
    ...resolveHeaders(others, request),
    ...resolveHeaders(preferred, request),
  });
}

/**
 * A computed header may repeat a part of its request, which is evidence. Unless its name is that of
 * a secret, only what looks generated and comes from elsewhere is therefore masked.
 */
function learnSecrets(name: string, value: string, request: OutgoingRequest): void {
  if (isSecretName(name)) {
    discoverInHeaders({ [name]: value });
    return;
  }
  const requestText = JSON.stringify(request);
  for (const part of listGeneratedParts(value)) {
    if (!requestText.includes(part)) addSecret(part);
  }
}
