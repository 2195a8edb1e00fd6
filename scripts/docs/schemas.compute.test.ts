// @module-tag gate
import { readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { SchemaGenerator } from 'ts-json-schema-generator';
import { beforeAll, expect, it } from 'vitest';
import { formatPage } from './format-page.ts';
import { createSchemaGenerator } from './schema-generator.ts';
import { formatList, joinPage } from './markdown.ts';
import { expectGenerated } from './testing/expect-generated.ts';

const root = join(import.meta.dirname, '../..');
const directory = join(root, 'docs/schema');

/** By schema, its type in `schema-types.ts`. */
const types = {
  'bench.json': 'BenchFile',
  'check-input.json': 'CheckInputOutput',
  'check.json': 'CheckOutput',
  'compare.json': 'CompareOutput',
  'exploration.json': 'ExplorationOutput',
  'outcome.json': 'OutcomeOutput',
  'results.json': 'ResultsFile',
  'run.json': 'RunOutput',
};

let generator: SchemaGenerator;
beforeAll(() => {
  generator = createSchemaGenerator({
    path: join(import.meta.dirname, 'schema-types.ts'),
    tsconfig: join(root, 'tsconfig.json'),
    skipTypeCheck: true,
    topRef: false,
    // A later version may add fields.
    additionalProperties: true,
  });
});

it('every published schema has a type', () => {
  const names = readdirSync(directory).filter((name) => name.endsWith('.json'));
  expect(names.sort()).toEqual(Object.keys(types));
});

it.each(Object.entries(types))('%s is that of %s (npm run docs writes it)', async (name, type) => {
  const path = join(directory, name);
  const text = JSON.stringify(generator.createSchema(type));
  if (process.env.DTEST_UPDATE !== undefined) writeFileSync(path, await formatPage(text, name));
  expect(JSON.parse(readFileSync(path, 'utf8'))).toEqual(JSON.parse(text));
});

it('docs/schema/README.md lists the schemas (npm run docs rewrites it)', () => {
  const items = Object.entries(types).map(
    ([name, type]) => `[${name}](${name}): ${generator.createSchema(type).description ?? ''}`,
  );
  const page = joinPage('JSON schemas', 'scripts/docs/schema-types.ts', [
    "These JSON Schemas (draft 7) describe dtest's machine-readable output. Objects whose fields depend on the test, such as `facts` and `details`, are left open. The field `schema` of the output is the [version of its format](../../CHANGELOG.md#compatibility), which is 3 in `results.json` and 2 elsewhere.",
    formatList(items),
  ]);
  return expectGenerated('docs/schema/README.md', page);
});
