/* Builds the shapes of a system file's values. Node.js runs the file without checking its types. */
import { type Shape, formatGiven } from '../../core/options/definitions.ts';
import { isObject } from '../../core/json.ts';
import { maskSecrets } from '../../core/secrets/mask.ts';

type Test = Shape['matches'];

/** Returns the shape of the values that pass one of the tests. */
export function shape(expected: string, ...tests: readonly Test[]): Shape {
  return { expected, matches: (value) => tests.some((test) => test(value)) };
}

export const isString: Test = (value) => typeof value === 'string';
export const isNumber: Test = (value) => Number.isFinite(value);

export function arrayOf(...tests: readonly Test[]): Test {
  return (value) => Array.isArray(value) && value.every((each) => tests.some((test) => test(each)));
}

/** A promise, as an async function returns it, would pass for an empty object. */
export function recordOf(...tests: readonly Test[]): Test {
  return (value) =>
    isObject(value) && !(value instanceof Promise) && arrayOf(...tests)(Object.values(value));
}

/** Throws unless the value has the shape. `subject` names the value, as in "`port`". */
export function assertMatches(value: unknown, { expected, matches }: Shape, subject: string): void {
  if (matches(value)) return;
  throw new Error(`expected ${subject} to be ${expected}, got ${maskSecrets(formatGiven(value))}`);
}
