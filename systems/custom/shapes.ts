/* Checks the values of a definition, because Node.js runs a system file without checking its types. */
import { inspect } from 'node:util';
import { maskExternalText } from '../../core/secrets/mask.ts';

/** The values that a field accepts. */
export interface Shape {
  /** Completes "expected `field` to be …". */
  readonly expected: string;
  readonly accepts: (value: unknown) => boolean;
}

export function shape(expected: string, ...tests: readonly Shape['accepts'][]): Shape {
  return { expected, accepts: (value) => tests.some((test) => test(value)) };
}

export const isString = (value: unknown): boolean => typeof value === 'string';
export const isFunction = (value: unknown): boolean => typeof value === 'function';
export const isNumber = (value: unknown): boolean => Number.isFinite(value);
export const isBoolean = (value: unknown): boolean => typeof value === 'boolean';

export function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  const isOther = Array.isArray(value) || value instanceof Promise || value instanceof RegExp;
  return typeof value === 'object' && value !== null && !isOther;
}

export function arrayOf(...tests: readonly Shape['accepts'][]): Shape['accepts'] {
  return (value) => Array.isArray(value) && value.every((each) => tests.some((test) => test(each)));
}

export function recordOf(...tests: readonly Shape['accepts'][]): Shape['accepts'] {
  return (value) => isObject(value) && arrayOf(...tests)(Object.values(value));
}

/** Throws unless the value has the shape. `subject` names the value, as in "`port`". */
export function assertShape(value: unknown, { expected, accepts }: Shape, subject: string): void {
  if (accepts(value)) return;
  const got =
    value instanceof Promise
      ? 'a promise; the function must not be async'
      : inspect(value, { depth: 1, breakLength: Infinity, maxArrayLength: 8 });
  throw new Error(
    `expected ${subject} to be ${expected}, got ${maskExternalText(got).slice(0, 300)}`,
  );
}
