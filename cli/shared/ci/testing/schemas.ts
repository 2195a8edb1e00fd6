import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Ajv, type ValidateFunction } from 'ajv';
import { expect } from 'vitest';

const directory = join(import.meta.dirname, '../../../../docs/schema');

/**
 * The schemas allow unknown fields, but every field that dtest writes must be documented in them,
 * except in `details`, whose fields depend on the checker.
 */
function strict(schema: unknown): unknown {
  if (Array.isArray(schema)) return schema.map(strict);
  if (typeof schema !== 'object' || schema === null) return schema;
  const inner = Object.fromEntries(
    Object.entries(schema).map(([name, value]) => [
      name,
      name === 'details' ? value : strict(value),
    ]),
  );
  return 'properties' in inner ? { ...inner, additionalProperties: false } : inner;
}

export function validator(name: string): ValidateFunction {
  const ajv = new Ajv({ strict: true, allowUnionTypes: true, allErrors: true });
  return ajv.compile(strict(JSON.parse(readFileSync(join(directory, name), 'utf8'))) as object);
}

export function expectFits(name: string, value: unknown): void {
  const validate = validator(name);
  validate(JSON.parse(JSON.stringify(value)));
  expect(validate.errors ?? []).toEqual([]);
}
