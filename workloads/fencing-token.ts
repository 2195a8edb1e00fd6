import { isLargeInteger } from '../core/exact-json.ts';
import type { Json } from '../core/json.ts';

/**
 * Converts the result of `acquire` to the token that its holder passes on. A fencing token is a
 * number, or a decimal string if it is too large for a double. Without fencing, it may be any value.
 */
export function toToken(result: Json, { isFenced }: { readonly isFenced: boolean }): Json {
  return !isFenced || isLargeInteger(result) ? result : Number(result);
}
