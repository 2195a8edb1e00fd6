import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { formatPage } from './format-page.ts';
import { formatApiReference } from './api-reference.ts';
import { type ApiItem, readPublicApi } from './public-api.ts';

const root = join(import.meta.dirname, '../..');
let items: ApiItem[] = [];

beforeAll(() => {
  items = readPublicApi(root);
});

it('docs/reference/api.md matches the exports of index.ts (npm run docs rewrites it)', async () => {
  const path = join(root, 'docs/reference/api.md');
  const page = await formatPage(formatApiReference(items));
  if (process.env.DTEST_UPDATE === undefined) expect(readFileSync(path, 'utf8')).toBe(page);
  else writeFileSync(path, page);
});

it('every export has a TSDoc comment', () => {
  expect(items.filter(({ comment }) => comment === '').map(({ name }) => name)).toEqual([]);
});
