import { readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type ts from 'typescript';
import { beforeAll, describe, expect, it } from 'vitest';
import { type Schema, completeSchema } from './complete-schema.ts';
import { formatPage } from './format-page.ts';
import { compileModule } from './public-api.ts';

const root = join(import.meta.dirname, '../..');
const directory = join(root, 'docs/schema');
const names = readdirSync(directory).filter((name) => name.endsWith('.json'));

const readSchema = (name: string): Schema =>
  JSON.parse(readFileSync(join(directory, name), 'utf8')) as Schema;

/** Returns a function that completes a schema from one field of the interface that a module exports. */
function readTypes(path: string): (schema: Schema, field: string) => Schema {
  const { checker, module } = compileModule(root, path);
  const [exported] = checker.getExportsOfModule(module) as [ts.Symbol];
  return (schema, field) => {
    const symbol = checker.getDeclaredTypeOfSymbol(exported).getProperty(field);
    if (symbol === undefined) throw new Error(`expected a type for ${field} in ${path}`);
    completeSchema(schema, checker.getTypeOfSymbol(symbol), checker);
    return schema;
  };
}

describe('the published schemas', () => {
  let complete: ReturnType<typeof readTypes>;
  beforeAll(() => {
    complete = readTypes('scripts/docs/schema-types.ts');
  });

  /** A schema must stand alone, so `run.json` gets a copy of the results. Only its exit code differs. */
  function addResults(run: Schema): Schema {
    const { properties, $defs = {} } = complete(readSchema('results.json'), 'results.json');
    const { exitCode: _, ...shared } = properties ?? {};
    return { ...run, properties: { ...run.properties, ...shared }, $defs };
  }

  it.each(names)('%s has every field of its type (npm run docs adds them)', async (name) => {
    const draft = name === 'run.json' ? addResults(readSchema(name)) : readSchema(name);
    const schema = complete(draft, name);
    if (process.env.DTEST_UPDATE !== undefined && !isDeepStrictEqual(readSchema(name), schema))
      writeFileSync(join(directory, name), await formatPage(JSON.stringify(schema), name));
    expect(readSchema(name)).toEqual(schema);
  });
});

describe('completing a schema', () => {
  let complete: ReturnType<typeof readTypes>;
  beforeAll(() => {
    complete = readTypes('scripts/docs/testing/sample-types.ts');
  });

  it('adds optional and nested fields and new values, and keeps what older data needs', () => {
    const removed = { type: 'string' };
    const schema = {
      type: 'object',
      properties: {
        removed,
        state: { enum: ['gone', 'open'] },
        lines: { type: 'array', items: { $ref: '#/$defs/line' } },
      },
      $defs: { line: { type: 'object' } },
    };
    const number = { type: 'number' };
    expect(complete(schema, 'order')).toEqual({
      type: 'object',
      properties: {
        removed,
        state: { enum: ['gone', 'open', 'paid'] },
        lines: { type: 'array', items: { $ref: '#/$defs/line' } },
        taxes: {
          type: 'object',
          description: 'By country.',
          additionalProperties: { type: 'object', properties: { rate: number } },
        },
      },
      $defs: {
        line: {
          type: 'object',
          properties: { count: number, weight: { anyOf: [{ type: 'null' }, number] } },
        },
      },
    });
  });

  it('rejects a schema that forbids a value of the type', () => {
    const schema = { type: 'object', properties: { state: { type: 'number' } } };
    expect(() => complete(schema, 'order')).toThrow('to allow "open" at .state');
  });
});
