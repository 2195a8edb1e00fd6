import { join } from 'node:path';
import { Ajv } from 'ajv';
import { expect, it } from 'vitest';
import { type Schema, assertSchema, loadSchema } from './schema.ts';
import { readResults } from '../commands/shared/readers/read-results.ts';
import { toStoredResults } from './format.ts';

const run = '../cli/testing/released/store/register-raft/2026-12-18T15-14-25.915';

function isAccepted(content: unknown, schema: Schema): boolean {
  try {
    assertSchema(content, schema, 'file.json');
    return true;
  } catch {
    return false;
  }
}

/** Damages each field in turn, and of each array the first item. */
function* listDamaged(value: unknown): Generator {
  if (typeof value !== 'object' || value === null) return;
  const entries = Object.entries(value);
  for (const [name, field] of Array.isArray(value) ? entries.slice(0, 1) : entries) {
    for (const other of ['text', 7, true, [], {}, ...listDamaged(field)])
      yield Array.isArray(value) ? value.with(0, other) : { ...value, [name]: other };
    if (!Array.isArray(value)) yield Object.fromEntries(entries.filter(([each]) => each !== name));
  }
}

it('agrees with Ajv on every damaged field of a run', async () => {
  const stored = toStoredResults((await readResults(join(import.meta.dirname, run)))!);
  const results = { ...(JSON.parse(JSON.stringify(stored)) as object), faults: [] };
  const schema = loadSchema('results.json');
  const reference = new Ajv({ allowUnionTypes: true }).compile(schema);
  const damaged = [results, ...listDamaged(results)];
  const expected = damaged.map((each) => reference(each));
  expect(new Set(expected)).toEqual(new Set([true, false]));
  expect(damaged.map((each) => isAccepted(each, schema))).toEqual(expected);
});

it.each(['results.json', 'run.json'] as const)(
  '%s has only keywords that are interpreted',
  (name) => {
    const listKeywords = (schema: Schema | boolean): string[] => {
      if (typeof schema === 'boolean') return [];
      const { definitions, properties, anyOf = [], items = [], additionalProperties = [] } = schema;
      const named = [definitions, properties].flatMap((each) => Object.values(each ?? {}));
      const inner = [named, anyOf, items, additionalProperties].flat();
      return [...Object.keys(schema), ...inner.flatMap(listKeywords)];
    };
    const known = new Set(
      [
        '$schema title description $ref definitions anyOf not type const enum required',
        'properties additionalProperties items minItems maxItems',
      ].flatMap((line) => line.split(' ')),
    );
    expect(new Set(listKeywords(loadSchema(name))).difference(known)).toEqual(new Set());
  },
);

const createVariant = (kind: string, field: string): Schema => ({
  type: 'object',
  required: [field, 'kind'],
  properties: { [field]: { type: 'number' }, kind: { const: kind } },
});
const shapes: Schema = {
  properties: {
    shapes: {
      items: { anyOf: [createVariant('disk', 'radius'), createVariant('square', 'side')] },
    },
  },
};

it.each([
  [{ kind: 'square', side: '2' }, '`shapes[0].side` in file.json to be a number, got "2"'],
  [{ kind: 'square' }, '`shapes[0].side` in file.json to be a number, got nothing'],
  [{ kind: 'star' }, '`shapes[0].kind` in file.json to be "disk" or "square", got "star"'],
  [3, '`shapes[0]` in file.json to be an object, got 3'],
])('blames the right field of the union %j', (shape, message) => {
  expect(() => assertSchema({ shapes: [shape] }, shapes, 'file.json')).toThrow(message);
});

it('accepts a number that was not finite', () => {
  const stored: unknown = JSON.parse(JSON.stringify({ shapes: [{ kind: 'disk', radius: NaN }] }));
  expect(isAccepted(stored, shapes)).toBe(true);
});
