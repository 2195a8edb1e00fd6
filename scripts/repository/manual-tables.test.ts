import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { defects, listEntries, matrix, shapes } from '../../examples/matrix/cells.ts';
import { code, formatTable } from '../docs/markdown.ts';
import { expectGenerated } from '../docs/testing/expect-generated.ts';
import { formatSize, listDirectoryRows } from './directory-table.ts';

/**
 * Tables in the pages that the code decides. A page has `<!-- table of NAME -->` before and
 * `<!-- end of table -->` behind such a table; `npm run docs` writes them, to be read before they are committed.
 */
const tables: Readonly<Record<string, (current: string) => Table>> = {
  directories: (current) => ({
    columns: ['Directory', 'Lines', 'Contents', 'May import'],
    rows: listDirectoryRows(process.env.DTEST_UPDATE === undefined ? current : ''),
  }),
  matrix: () => ({
    columns: ['workload', ...Object.values(shapes)],
    rows: Object.keys(matrix).map((name) => [
      name,
      ...listEntries()
        .filter(({ row }) => row === name)
        .map(({ entry }) => (typeof entry === 'string' ? 'does not apply' : code(entry.defect))),
    ]),
  }),
  'matrix-defects': () => ({
    columns: ['defect', 'description'],
    rows: Object.entries(defects).map(([name, description]) => [code(name), description]),
  }),
  'matrix-gaps': () => ({
    columns: ['workload', 'shape', 'reason'],
    rows: listEntries().flatMap(({ row, shape, entry }) =>
      typeof entry === 'string' ? [[row, shapes[shape], entry]] : [],
    ),
  }),
};

interface Table {
  readonly columns: readonly string[];
  readonly rows: readonly (readonly string[])[];
}

const pages = ['docs', 'docs/reference', 'examples/matrix'].flatMap((directory) =>
  readdirSync(join(import.meta.dirname, '../..', directory))
    .filter((name) => name.endsWith('.md'))
    .map((name) => join(directory, name)),
);
const marked = /<!-- table of (?<name>[\w-]+) -->\n[^]*?<!-- end of table -->/g;

describe('the tables in the manual match the code (npm run docs rewrites them)', () => {
  const shown = pages.filter((path) => readFileSync(path, 'utf8').search(marked) >= 0);

  it.each(shown)('%s', async (path) => {
    const text = readFileSync(path, 'utf8');
    const written = text.replaceAll(marked, (current, name: string) => {
      const table = tables[name];
      if (table === undefined)
        throw new Error(`expected a table of manual-tables.test.ts, got ${name}`);
      const { columns, rows } = table(current);
      return `<!-- table of ${name} -->\n\n${formatTable(columns, rows)}\n\n<!-- end of table -->`;
    });
    await expectGenerated(path, written);
  });

  it('every table is used by a page', () => {
    const all = shown.map((path) => readFileSync(path, 'utf8')).join('\n');
    for (const name of Object.keys(tables)) expect(all).toContain(`<!-- table of ${name} -->`);
  });
});

it.each([
  [4419, undefined, '4,400'],
  [4419, '4,000', '4,000'],
  [4419, '3,900', '4,400'],
  [4419, '4,900', '4,400'],
])('a size of %i lines that a page shows as %s is written as %s', (lines, shown, written) => {
  expect(formatSize(lines, shown)).toBe(written);
});
