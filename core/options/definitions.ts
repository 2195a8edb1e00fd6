import { assertKnown } from './nearest.ts';
import { isObject } from '../json.ts';

/** Formats a value of any type for a message about a user's definition. */
export function formatGiven(value: unknown): string {
  if (typeof value === 'function') return 'a function';
  if (typeof value !== 'object' || value === null) {
    return typeof value === 'string' ? JSON.stringify(value.slice(0, 80)) : String(value);
  }
  if (value instanceof Promise) return 'a promise';
  if (Array.isArray(value)) return `[${value.slice(0, 5).map(formatGiven).join(', ')}]`;
  return `{ ${Object.keys(value).slice(0, 8).join(', ')} }`;
}

/** What a field of a definition must be. */
export interface Shape {
  /** A noun phrase for the message. */
  readonly expected: string;
  readonly matches: (value: unknown) => boolean;
}

export const shapes = {
  name: { expected: 'a name', matches: (value) => typeof value === 'string' && value !== '' },
  text: { expected: 'a string', matches: (value) => typeof value === 'string' },
  boolean: { expected: 'true or false', matches: (value) => typeof value === 'boolean' },
  function: { expected: 'a function', matches: (value) => typeof value === 'function' },
  object: { expected: 'an object', matches: isObject },
  names: {
    expected: 'an array of names',
    matches: (value) => Array.isArray(value) && value.every((each) => typeof each === 'string'),
  },
} satisfies Record<string, Shape>;

interface Fields {
  readonly required?: Readonly<Record<string, Shape>>;
  readonly optional?: Readonly<Record<string, Shape>>;
}

/**
 * Throws unless a definition is an object with only these fields, each of its shape. Types are not
 * checked when a user's file is loaded. `kind` is a noun such as `fault`.
 */
export function assertShape(
  definition: unknown,
  kind: string,
  { required = {}, optional = {} }: Fields,
): void {
  if (!isObject(definition)) {
    throw new Error(`expected a ${kind} to be an object, got ${formatGiven(definition)}`);
  }
  const fields = { ...required, ...optional };
  assertKnown(Object.keys(definition), Object.keys(fields), `a field of a ${kind}`);
  const { name } = definition;
  const subject = typeof name === 'string' && name !== '' ? `the ${kind} ${name}` : `a ${kind}`;
  for (const [field, { expected, matches }] of Object.entries(fields)) {
    const value = definition[field];
    if (matches(value) || (value === undefined && !(field in required))) continue;
    throw new Error(
      `expected \`${field}\` of ${subject} to be ${expected}, got ${formatGiven(value)}`,
    );
  }
}
