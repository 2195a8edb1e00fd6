import type { RawExchange } from '../../core/event.ts';
import type { Json, JsonObject } from '../../core/json.ts';

/**
 * Parsers for evidence, which comes from untrusted files. They return `null` for malformed input,
 * so that no diagram shows a guess.
 */

/** Parses an array. Returns `null` if any item is malformed. */
export function parseArray<T>(value: Json | undefined, read: (item: Json) => T | null): T[] | null {
  if (!isList(value)) return null;
  const items = value.map(read);
  return items.some((item) => item === null) ? null : items.filter((item) => item !== null);
}

/** Returns a string or number as a string, and null for any other value. */
export function parseName(value: Json | undefined): string | null {
  if (typeof value === 'string') return value;
  return typeof value === 'number' ? String(value) : null;
}

/** Returns the value if it is `ok`, `info` or `fail`, and otherwise null. */
export function parsePhase(value: Json | undefined): 'ok' | 'info' | 'fail' | null {
  return value === 'ok' || value === 'info' || value === 'fail' ? value : null;
}

/** Parses the call and return times. `returnNs` is `null` if the operation never returned. */
export function parseSpan(
  callNs: Json | undefined,
  returnNs: Json | undefined,
): { readonly callNs: number; readonly returnNs: number | null } | null {
  if (!isFiniteNumber(callNs)) return null;
  if (returnNs === null) return { callNs, returnNs };
  return isFiniteNumber(returnNs) && returnNs >= callNs ? { callNs, returnNs } : null;
}

/**
 * Parses the raw request and response recorded for an event or operation. Returns undefined if they
 * are absent or malformed.
 */
export function readRaw(value: unknown): RawExchange | undefined {
  const { request, response, answeredBy } = (value ?? {}) as Record<string, unknown>;
  if (typeof request !== 'string') return undefined;
  return {
    request,
    ...(typeof response === 'string' ? { response } : {}),
    ...(typeof answeredBy === 'string' ? { answeredBy } : {}),
  };
}

export function isFiniteNumber(value: Json | undefined): value is number {
  return typeof value === 'number' && Number.isFinite(value);
}

export function isList(value: Json | undefined): value is readonly Json[] {
  return Array.isArray(value);
}

export function isObject(value: Json | undefined): value is JsonObject {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
