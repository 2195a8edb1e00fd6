// Requests and responses that are tuples or tagged unions have no field names to map. They are
// expanded to objects first.
import { type Json, type JsonObject, isObject } from '../../core/json.ts';
import { findStandardOpName } from './op-names.ts';
import { queries } from './conventions.ts';

/** A whole operation has both sides in one record. */
export type Side = 'request' | 'response';

/**
 * Expands a shorthand request, such as `"read"`, `["write", "a", 1]` or `{"Put": {"key": "a",
 * "value": 1}}`, into an object with an `op` field. Returns any other value unchanged.
 */
function expandRequest(request: Json): Json {
  if (typeof request === 'string')
    return findStandardOpName(request) === null ? request : { op: request };
  if (Array.isArray(request)) return expandTuple(request as readonly Json[]) ?? request;
  const [tag, payload] = splitTag(request) ?? [];
  if (tag === undefined || findStandardOpName(tag) === null) return request;
  if (isObject(payload)) return { ...payload, op: tag };
  const parameters = Array.isArray(payload) ? (payload as readonly Json[]) : [payload ?? null];
  return expandTuple([tag, ...parameters]) ?? request;
}

function expandTuple([op, ...parameters]: readonly Json[]): JsonObject | null {
  const name = typeof op === 'string' ? findStandardOpName(op) : null;
  if (name === null) return null;
  const [first = null, ...rest] = parameters;
  if (parameters.length <= 1) {
    return queries.has(name) || name === 'delete' ? { op, key: first } : { op, value: first };
  }
  if (name === 'cas' && parameters.length === 2) return { op, value: parameters };
  return { op, key: first, value: rest.length === 1 ? rest[0] : rest };
}

/** Unwraps `"WriteOk"` and `{"ReadOk": 1}`, which is how Rust serializes enums. */
function expandResponse(response: Json): Json {
  if (typeof response === 'string') return isSuccessTag(response) ? null : response;
  const [tag, payload = null] = splitTag(response) ?? [];
  return tag !== undefined && isSuccessTag(tag) ? payload : response;
}

function splitTag(value: Json): readonly [string, Json | undefined] | undefined {
  if (!isObject(value)) return undefined;
  const entries = Object.entries(value);
  return entries.length === 1 ? entries[0] : undefined;
}

function isSuccessTag(tag: string): boolean {
  const [, op] = /^([a-z_-]{1,24}?)[-_ ]?(?:ok|done|result|reply|response)$/i.exec(tag) ?? [];
  return op !== undefined && findStandardOpName(op) !== null;
}

/** Returns the record with one field expanded, or the record itself if nothing changes. */
export function expandField(record: JsonObject, name: string | undefined, side: Side): JsonObject {
  const value = name === undefined ? undefined : record[name];
  if (name === undefined || value === undefined || value === null || typeof value === 'number')
    return record;
  const expanded = side === 'request' ? expandRequest(value) : expandResponse(value);
  return expanded === value ? record : { ...record, [name]: expanded };
}
