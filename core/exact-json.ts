/*
 * A double cannot hold every integer beyond 2^53, so distinct 64-bit identifiers would compare as
 * equal. Histories therefore store such an integer as its decimal string.
 */
import type { Json } from './json.ts';

/** Whether the value is the decimal string of an integer that a double might round. */
export function isLargeInteger(value: unknown): value is string {
  return (
    typeof value === 'string' &&
    /^-?[1-9]\d{15,}$/.test(value) &&
    !Number.isSafeInteger(Number(value))
  );
}

/** Converts an integer to a number if that is exact, and to its decimal string otherwise. */
export function encodeInteger(integer: bigint): number | string {
  return Number.isSafeInteger(Number(integer)) ? Number(integer) : String(integer);
}

/** The numeric value of a number or a large integer, for comparisons. Null for any other value. */
export function decodeNumber(value: unknown): number | bigint | null {
  if (typeof value === 'number' && !isLargeInteger(String(value))) return value;
  return typeof value === 'number' || isLargeInteger(value) ? BigInt(String(value)) : null;
}

/** Like `JSON.parse`, but returns large integers as decimal strings, and reports each of them. */
export function parseExactJson(text: string, onLargeInteger?: () => void): Json {
  // A reviver makes parsing several times slower, and 2^53 has 16 digits.
  if (!/\d{16}/.test(text)) return JSON.parse(text) as Json;
  return JSON.parse(text, (_name, value: unknown, context?: { readonly source?: string }) => {
    if (typeof value !== 'number' || !isLargeInteger(context?.source)) return value;
    onLargeInteger?.();
    return context.source;
  }) as Json;
}

/** Returns an object that `JSON.stringify` writes as a number with exactly these digits. */
export function toRawNumber(digits: string): unknown {
  // TypeScript does not declare `JSON.rawJSON` yet.
  return (JSON as unknown as { rawJSON(text: string): unknown }).rawJSON(digits);
}

/** A number as a history stores it: a large integer is its decimal string. */
export type ExactNumber = number | string;

export function isExactNumber(value: unknown): value is ExactNumber {
  return typeof value === 'number' || isLargeInteger(value);
}

/** Returns the difference of two numbers. It may be rounded, but its sign is exact. */
export function compareExact(one: ExactNumber, other: ExactNumber): number {
  if (typeof one === 'number' && typeof other === 'number') return one - other;
  if (!isInteger(one) || !isInteger(other)) return Number(one) - Number(other);
  return Number(BigInt(one) - BigInt(other));
}

/** Adds two numbers, without rounding if both are integers. */
export function addExact(one: ExactNumber, other: ExactNumber): ExactNumber {
  if (typeof one === 'number' && typeof other === 'number' && Number.isSafeInteger(one + other))
    return one + other;
  if (!isInteger(one) || !isInteger(other)) return Number(one) + Number(other);
  return encodeInteger(BigInt(one) + BigInt(other));
}

/** A double beyond 2^53, such as 1e20, is only an approximation. */
export function isInteger(value: unknown): value is ExactNumber {
  return Number.isSafeInteger(value) || isLargeInteger(value);
}

/** Like `parseExactJson`, but returns undefined if the text is not JSON. */
export function tryParseExactJson(text: string, onLargeInteger?: () => void): Json | undefined {
  // Many responses are empty or plain text, and an exception is costly.
  if (!/^\s*(?:-?\d|[[{"]|true|false|null)/.test(text)) return undefined;
  try {
    return parseExactJson(text, onLargeInteger);
  } catch {
    return undefined;
  }
}
