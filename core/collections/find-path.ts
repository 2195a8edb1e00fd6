import type { Json } from '../json.ts';
import { sameData } from './same-data.ts';

/** The path of a value in a response, such as `data.value`. Null if it is absent or is the whole response. */
export function findPath(wanted: Json, came: unknown, depth = 0): string | null {
  if (typeof came !== 'object' || came === null || depth > 4) return null;
  for (const [name, value] of Object.entries(came)) {
    // dtest's keys are long numbers, unlike the positions in an array.
    const field = /\d{6}/.test(name) ? '{key}' : name;
    if (sameData(value, wanted) || (typeof wanted === 'number' && value === String(wanted)))
      return field;
    const rest = findPath(wanted, value, depth + 1);
    if (rest !== null) return `${field}.${rest}`;
  }
  return null;
}
