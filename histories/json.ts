import { isLargeInteger } from '../core/exact-json.ts';
import type { Json } from '../core/json.ts';
import { BadInput, type SourceLocation } from './bad-input.ts';

/** Deeper nesting is rejected, as in EDN, so that no input can overflow the stack. */
export const maxDepth = 100;

/**
 * Parses JSON, or returns undefined if the text is invalid. Integers that a double might round
 * become strings, as in EDN, so that different values stay different. With `where`, throws
 * `BadInput` if values are nested too deeply; omit it only to detect a format.
 */
export function parseJson(text: string, where?: SourceLocation): Json | undefined {
  let value: Json;
  try {
    value = JSON.parse(text, hasLongNumber(text) ? preserveLargeIntegers : undefined) as Json;
  } catch {
    return undefined;
  }
  // Each level needs two brackets, so a shorter text cannot be too deep.
  if (where !== undefined && text.length > 2 * maxDepth && !isWithin(value, maxDepth)) {
    throw new BadInput(where, `at most ${maxDepth} levels of nesting`, text);
  }
  return value;
}

function isWithin(value: Json | undefined, levels: number): boolean {
  if (typeof value !== 'object' || value === null) return true;
  if (levels === 0) return false;
  const inner = Array.isArray(value) ? (value as readonly Json[]) : Object.values(value);
  return inner.every((each) => isWithin(each, levels - 1));
}

/** An integer beyond 2^53 has at least 16 digits. */
const minUnsafeDigits = 16;

/** Whether the text has 16 consecutive digits. Any such run includes one of every 16th position. */
function hasLongNumber(text: string): boolean {
  for (let at = minUnsafeDigits - 1; at < text.length; at += minUnsafeDigits) {
    if (!isDigit(text, at)) continue;
    let from = at;
    let to = at + 1;
    while (isDigit(text, from - 1)) from--;
    while (isDigit(text, to)) to++;
    if (to - from >= minUnsafeDigits) return true;
  }
  return false;
}

function isDigit(text: string, at: number): boolean {
  if (at < 0 || at >= text.length) return false;
  const code = text.charCodeAt(at);
  return code >= 48 && code <= 57;
}

/** Only a reviver has access to the source digits of a number. */
function preserveLargeIntegers(
  _name: string,
  value: unknown,
  context?: { readonly source?: string },
): unknown {
  if (typeof value !== 'number' || Number.isSafeInteger(value)) return value;
  const digits = context?.source?.replace(/\.0+$/, '');
  return isLargeInteger(digits) ? digits : value;
}
