import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { checkers, sectionOf } from '../../checkers/index.ts';
import { checkerUsage } from '../../checkers/usage.ts';
import { nemeses } from '../../nemesis/index.ts';
import { measuredFile, readMeasured } from '../perf/findings/measured.ts';
import { formatFindingsPages } from '../perf/findings/page.ts';
import {
  formatHistoryFormatsPage,
  formatSystemsPage,
  formatWorkloadsPage,
} from './catalog-pages.ts';
import { formatCheckersPage } from './checkers-page.ts';
import { environmentVariables, formatConfigurationPage } from './configuration-page.ts';
import { formatFaultsPage, formatStatementsPage } from './faults-page.ts';
import { directories, formatFilesPage } from './files-page.ts';
import { expectGenerated } from './testing/expect-generated.ts';

const root = join(import.meta.dirname, '../..');

it.each(
  Object.entries({
    'docs/reference/checkers.md': formatCheckersPage(),
    'docs/reference/configuration.md': formatConfigurationPage(),
    'docs/reference/faults.md': formatFaultsPage(),
    'docs/reference/files.md': formatFilesPage(),
    'docs/reference/history-formats.md': formatHistoryFormatsPage(),
    'docs/reference/statements.md': formatStatementsPage(),
    'docs/reference/systems.md': formatSystemsPage(),
    'docs/reference/workloads.md': formatWorkloadsPage(),
    ...formatFindingsPages(readMeasured(measuredFile)),
  }).map(([path, text]) => ({ path, text })),
)('$path matches the code (npm run docs rewrites it)', ({ path, text }) =>
  expectGenerated(path, text),
);

it('every checker says how to use it', () => {
  const sections = new Set(Object.values(checkers).map(sectionOf));
  expect(new Set(Object.keys(checkerUsage))).toEqual(sections);
});

it.each(Object.values(nemeses).filter((nemesis) => nemesis.variantSummaries !== undefined))(
  '$name describes each of its variants',
  ({ variants, variantSummaries = {} }) => {
    expect(new Set(Object.keys(variantSummaries))).toEqual(new Set(variants));
  },
);

describe('the names that no registry has', () => {
  const source = globSync('*/**/*.ts', {
    cwd: root,
    exclude: ['**/node_modules', '**/testing', '**/*.test.ts', 'scripts', 'examples', 'dist'],
  })
    .map((path) => readFileSync(join(root, path), 'utf8'))
    .join('\n');

  it('include every environment variable of dtest that is meant for users', () => {
    const internal = ['HOST_EXCHANGE', 'HOST_FAULTS', 'PLATFORM', 'RUN', 'START'];
    const documented = Object.keys(environmentVariables).filter((name) =>
      name.startsWith('DTEST_'),
    );
    expect(new Set(source.match(/\bDTEST_[A-Z_]+/g))).toEqual(
      new Set([...documented, ...internal.map((name) => `DTEST_${name}`)]),
    );
  });

  it('are names of files that dtest writes', () => {
    const paths = Object.values(directories).flatMap(({ files }) => Object.keys(files));
    const names = paths.flatMap((path) => path.split('/')).filter((name) => /^\w/.test(name));
    expect(names.filter((name) => !source.includes(name))).toEqual([]);
  });
});
