import { faultAliases, faultGroups } from '../../nemesis/catalog.ts';
import { terminalWidth, textTable } from '../../reports/text-table.ts';
import { wrapIndented } from '../../reports/wrap.ts';
import { workloads } from '../../plan/registry/workloads.ts';
import type { Catalog, Entry } from './catalog.ts';

const overviewMargin = 13;

/** Formats the one-screen overview: the names of each kind, and how to get details. */
export function formatOverview(catalog: Catalog): string {
  const row = (label: string, text: string): string =>
    label.padEnd(overviewMargin) + wrapIndented(text, overviewMargin, terminalWidth);
  const names = (kind: string): string => {
    const entries = catalog[kind] ?? [];
    return row(kind, entries.map((entry) => entry.name).join(', '));
  };
  return [
    names('systems'),
    row('workloads', formatWorkloads(catalog.workloads ?? [])),
    row('faults', `(aliases: ${Object.keys(faultAliases).join(', ')})`),
    ...Object.entries(faultGroups).map(([group, faults]) => row(`  ${group}`, faults.join(', '))),
    names('worlds'),
    row('checkers', `${catalog.checkers?.length ?? 0} consistency and anomaly checkers`),
    row('models', `${catalog.models?.length ?? 0} models for linearizable and sequential`),
    row('formats', `${catalog.formats?.length ?? 0} history formats that dtest check reads`),
    names('reports'),
    row('bugs', `${catalog.bugs?.length ?? 0} planted bugs for the bundled systems (--bug)`),
    row('findings', `${catalog.findings?.length ?? 0} reproducible anomalies of real databases`),
    'Table of one kind: dtest list systems. Details of one entry: dtest list raft.',
  ].join('\n');
}

/** Only programs that speak Maelstrom's protocol can run its workloads, so those are only counted. */
function formatWorkloads(entries: readonly Entry[]): string {
  const general = entries.filter(({ name }) => workloads[name]?.dialect !== 'maelstrom');
  const names = general.map(({ name }) => name).join(', ');
  return `${names}, and ${entries.length - general.length} for Maelstrom programs`;
}

/** Formats the entries of one kind as a table. */
export function formatTable(kind: string, entries: readonly Entry[]): string {
  const table = kind === 'faults' ? formatFaults(entries) : formatEntries(kind, entries);
  return `${table}\n\nDetails: dtest list ${kind} NAME`;
}

function formatEntries(kind: string, entries: readonly Entry[]): string {
  const hasAnomalies = kind === 'bugs' || kind === 'findings';
  return textTable(
    [{ title: 'name' }, { title: hasAnomalies ? 'anomaly' : 'description' }],
    entries.map((entry) => [entry.name, entry.anomaly ?? entry.summary]),
  );
}

function formatFaults(entries: readonly Entry[]): string {
  const rows = Object.keys(faultGroups).flatMap((group) =>
    entries
      .filter((entry) => entry.group === group)
      .map(({ name, summary, worlds = [] }, index) => [
        index === 0 ? group : '',
        name,
        `${summary} (${worlds.join(', ')})`,
      ]),
  );
  const aliases = Object.entries(faultAliases).map(([name, faults]) => [name, faults.join(' or ')]);
  return [
    textTable([{ title: 'group' }, { title: 'name' }, { title: 'description (worlds)' }], rows),
    textTable([{ title: 'alias' }, { title: 'fault (the first that is available)' }], aliases),
  ].join('\n\n');
}

/** Formats every entry with all of its details. */
export function formatDetails(catalog: Catalog): string {
  const blocks = Object.entries(catalog).flatMap(([kind, entries]) =>
    entries.map((entry) =>
      [
        `${entry.name} (${kind.replace(/s$/, '')})`,
        `  ${wrapIndented(entry.summary, 2, terminalWidth)}`,
        ...entry.more.map((line) => `  ${wrapIndented(line, 6, terminalWidth)}`),
      ].join('\n'),
    ),
  );
  return blocks.join('\n\n');
}
