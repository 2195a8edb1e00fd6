import { readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { formatPage } from '../docs/format-page.ts';
import { formatSupport, stages } from '../docs/fault-support.ts';
import { checkers, sectionOf } from '../../checkers/index.ts';
import { models } from '../../checkers/models/index.ts';
import { type SettingSpec, formatDefault } from '../../core/options/settings.ts';
import type { System } from '../../core/system/system.ts';
import type { Dialect } from '../../core/workload/workload.ts';
import { defects, listEntries, matrix, shapes } from '../../examples/matrix/cells.ts';
import { faultAliases, faultGroups, faultsInAll } from '../../nemesis/catalog.ts';
import { ambush } from '../../nemesis/ambush.ts';
import { nemeses, groupMechanisms } from '../../nemesis/index.ts';
import { systems } from '../../systems/index.ts';
import { workloads } from '../../workloads/index.ts';

/**
 * Tables in the pages that the code decides. A page has `<!-- table of NAME -->` before and
 * `<!-- end of table -->` behind such a table; `npm run docs` writes them, to be read before they are committed.
 */
const tables: Readonly<Record<string, () => Table>> = {
  models: () => ({
    columns: ['model', 'operations: input → output', '`--init`', 'monitor'],
    rows: Object.values(models).map(({ name, operations, usage }) => [
      code(name),
      usage === undefined ? operations.map(code).join(', ') : withCode(usage.exchanges, operations),
      usage === undefined ? '–' : withCode(usage.initial, []),
      usage?.monitored ?? '–',
    ]),
  }),
  checkers: () => ({
    columns: ['checker', '`valid` means that', 'complexity'],
    rows: Object.values(checkers).map((checker) => {
      const link = `#${sectionOf(checker)}`;
      return [`[${code(checker.name)}](${link})`, checker.summary, checker.cost];
    }),
  }),
  systems: () => ({
    columns: ['system', 'description', 'operations'],
    rows: Object.values(systems).map((system) => [
      code(system.name),
      system.summary,
      formatOperations(system),
    ]),
  }),
  settings: () => ({
    columns: ['setting', 'values', 'default', 'description', 'systems'],
    rows: settings().map(({ spec, owners }) => [
      code(spec.name),
      code(spec.form),
      code(formatDefault(spec)),
      spec.summary,
      owners.map(code).join(', '),
    ]),
  }),
  workloads: () => ({
    columns: ['workload', 'description', 'operations'],
    rows: workloadRows(undefined),
  }),
  maelstrom: () => ({
    columns: ['workload', 'description', 'requests'],
    rows: workloadRows('maelstrom'),
  }),
  'all-faults': () => ({
    columns: ['world', 'faults that `all` selects'],
    rows: Object.entries(faultsInAll).map(([world, faults]) => [
      code(world),
      faults.map(code).join(', '),
    ]),
  }),
  'fault-support': () => ({
    columns: ['group', 'fault', ...stages.map(({ title }) => title)],
    rows: Object.entries(faultGroups).flatMap(([group, names]) =>
      names.map((name, at) => [
        at === 0 ? group : '',
        code(name),
        ...formatSupport(nemeses[name]!),
      ]),
    ),
  }),
  'ambush-support': () => ({
    columns: ['variant', ...stages.map(({ title }) => title)],
    rows: ambush.variants.map((variant) => [code(variant), ...formatSupport(ambush, [variant])]),
  }),
  'fault-aliases': () => ({
    columns: ['alias', 'faults'],
    rows: Object.entries(faultAliases).map(([alias, faults]) => [
      code(alias),
      faults.map(code).join(', '),
    ]),
  }),
  faults: () => ({
    columns: ['fault', 'effect', 'variants', 'mechanism', 'prerequisites'],
    rows: Object.values(nemeses).map((nemesis) => [
      code(nemesis.name),
      nemesis.summary,
      nemesis.variants
        .map((variant) =>
          nemesis.selection?.optInVariants?.includes(variant) ? `${code(variant)}†` : code(variant),
        )
        .join(', '),
      groupMechanisms(nemesis)
        .map(({ worlds, means }) => `${worlds.map(code).join(', ')}: ${means}`)
        .join('; '),
      nemesis.requires?.prerequisites ?? '–',
    ]),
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

/** Lists a system's operations, or names an earlier system that has the same ones. */
function formatOperations(system: System): string {
  const { operations } = system.driver;
  const first = Object.values(systems).find(
    ({ driver }) => new Set(driver.operations).symmetricDifference(new Set(operations)).size === 0,
  );
  return first === undefined || first === system
    ? operations.map(code).join(', ')
    : `those of ${code(first.name)}`;
}

/** Those that ask in dtest's own words, or in another's. */
function workloadRows(words: Dialect | undefined): Table['rows'] {
  return Object.values(workloads)
    .filter(({ dialect }) => dialect === words || dialect === 'any')
    .map(({ name, summary, operations }) => [code(name), summary, operations.map(code).join(', ')]);
}

interface Table {
  readonly columns: readonly string[];
  readonly rows: readonly (readonly string[])[];
}

/** Every setting once, with the systems that have it; the planted bugs have a page of their own. */
function settings(): { readonly spec: SettingSpec; readonly owners: readonly string[] }[] {
  const all = Object.values(systems).flatMap((system) =>
    system.settings.map((spec) => ({ spec, owner: system.name })),
  );
  const alike = Map.groupBy(
    all.filter(({ spec }) => spec.name !== 'bug'),
    ({ spec: { name, form, summary, default: usual } }) =>
      JSON.stringify([name, form, summary, usual]),
  );
  return [...alike.values()].flatMap((each) => {
    const [first] = each;
    return first === undefined ? [] : { spec: first.spec, owners: each.map(({ owner }) => owner) };
  });
}

function code(text: string): string {
  return `\`${text}\``;
}

/** The names of the operations as code, and whatever stands in brackets. */
function withCode(text: string, operations: readonly string[]): string {
  const known = new Set(operations);
  return text.replaceAll(/\{[^}]*\}|\[[^\]]*\]|[\w-]+/g, (word) =>
    known.has(word) || /^[[{]/.test(word) ? code(word) : word,
  );
}

function markdown({ columns, rows }: Table): string {
  const line = (cells: readonly string[]): string =>
    `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`;
  return [columns, columns.map(() => '---'), ...rows].map(line).join('\n');
}

const pages = ['docs', 'docs/reference', 'examples/matrix'].flatMap((directory) =>
  readdirSync(join(import.meta.dirname, '../..', directory))
    .filter((name) => name.endsWith('.md'))
    .map((name) => join(directory, name)),
);
const marked = /<!-- table of (?<name>[\w-]+) -->\n[^]*?<!-- end of table -->/g;
const isAccepting = process.env.DTEST_UPDATE !== undefined;

describe('the tables in the manual match the code (npm run docs rewrites them)', () => {
  const shown = pages.filter((path) => readFileSync(path, 'utf8').search(marked) >= 0);

  it.each(shown)('%s', async (path) => {
    const text = readFileSync(path, 'utf8');
    const written = text.replaceAll(marked, (_all, name: string) => {
      const table = tables[name];
      if (table === undefined)
        throw new Error(`expected a table of manual-tables.test.ts, got ${name}`);
      return `<!-- table of ${name} -->\n\n${markdown(table())}\n\n<!-- end of table -->`;
    });
    const tidy = await formatPage(written);
    if (isAccepting) writeFileSync(path, tidy);
    else expect(text).toBe(tidy);
  });

  it('every table is used by a page', () => {
    const all = shown.map((path) => readFileSync(path, 'utf8')).join('\n');
    for (const name of Object.keys(tables)) expect(all).toContain(`<!-- table of ${name} -->`);
  });
});
