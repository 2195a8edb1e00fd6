import { isLargeInteger } from '../core/exact-json.ts';
import type { Json } from '../core/json.ts';

/** A number, or the decimal string of an integer beyond 2^53. */
export type FencingToken = number | string;

/**
 * Converts a client's result to a fencing token: a decimal string for an integer too large for a
 * double, and a number otherwise.
 */
export function toFencingToken(result: Json): FencingToken {
  return isLargeInteger(result) ? result : Number(result);
}
