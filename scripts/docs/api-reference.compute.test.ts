// @module-tag gate
import { join } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { expectGenerated } from './testing/expect-generated.ts';
import { formatApiReference } from './api-reference.ts';
import { type ApiItem, readPublicApi } from './public-api.ts';

const root = join(import.meta.dirname, '../..');
let items: ApiItem[] = [];

beforeAll(() => {
  items = readPublicApi(root);
});

it('docs/reference/api.md matches the exports of index.ts (npm run docs rewrites it)', () =>
  expectGenerated('docs/reference/api.md', formatApiReference(items)));

it('every export has a TSDoc comment', () => {
  expect(items.filter(({ comment }) => comment === '').map(({ name }) => name)).toEqual([]);
});
