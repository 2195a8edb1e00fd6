import type { RawExchange } from '../../core/history/event.ts';
import { type Json, isObject } from '../../core/json.ts';

/** Checks the shape of a value from an untrusted file. */
export type Guard<T> = (value: unknown) => value is T;

export const isString = (value: unknown): value is string => typeof value === 'string';
export const isFiniteNumber = (value: unknown): value is number => Number.isFinite(value);
export const isList = (value: unknown): value is readonly Json[] => Array.isArray(value);

export function oneOf<const T>(...values: readonly T[]): Guard<T> {
  return (value): value is T => values.includes(value as T);
}

export function optional<T>(guard: Guard<T>): Guard<T | undefined> {
  return (value) => value === undefined || guard(value);
}

export function nullable<T>(guard: Guard<T>): Guard<T | null> {
  return (value) => value === null || guard(value);
}

export function listOf<T>(guard: Guard<T>): Guard<readonly T[]> {
  return (value): value is readonly T[] => isList(value) && value.every(guard);
}

/** Accepts objects whose fields pass their guards, and that are consistent as a whole. */
export function objectOf<T>(
  fields: { readonly [Name in keyof Required<T>]: Guard<T[Name]> },
  isConsistent: (value: T) => boolean = () => true,
): Guard<T> {
  const guards = Object.entries<Guard<unknown>>(fields);
  return (value): value is T =>
    isObject(value) &&
    guards.every(([name, guard]) => guard(value[name])) &&
    isConsistent(value as T);
}

/** Returns the well-formed items of a list, and none for any other value. */
export function filterItems<T>(value: unknown, guard: Guard<T>): T[] {
  return isList(value) ? (value as readonly unknown[]).filter(guard) : [];
}

/** Returns a string or number as a string, and null for any other value. */
export function parseName(value: Json | undefined): string | null {
  return isString(value) || typeof value === 'number' ? String(value) : null;
}

/** Reads the request and response of an event. An imported history may have anything in that field. */
export function readRaw(value: unknown): RawExchange | undefined {
  const { request, response, answeredBy } = isObject(value) ? value : {};
  if (!isString(request)) return undefined;
  return {
    request,
    ...(isString(response) && { response }),
    ...(isString(answeredBy) && { answeredBy }),
  };
}
