import { UsageError } from '../../core/failure.ts';
import { lookUp } from '../../core/collections/lookup.ts';
import { findSystem, isPath } from '../../plan/registry/find-system.ts';
import { findNearest } from '../../core/options/nearest.ts';
import { shellQuote } from '../../core/host/shell-quote.ts';
import { listScenarios } from '../../systems/custom/import-file.ts';
import { type Catalog, type Entry, describeCustomSystem, listers } from './catalog.ts';
import { formatDetails, formatOverview, formatTable } from './format.ts';

export interface Listing {
  readonly text: string;
  readonly json: Catalog;
}

/**
 * Runs `dtest list`. Without arguments it returns an overview. A kind gives a table, and a name or a
 * system file gives details. `name` selects one entry of a kind, or the planted bugs of one system.
 */
export async function list(topic?: string, name?: string): Promise<Listing> {
  if (topic === undefined) {
    const catalog = await loadCatalog();
    return { text: formatOverview(catalog), json: catalog };
  }
  if (name !== undefined) return listWithinKind(topic, name);
  if (isPath(topic)) return showDetails(await describeFile(topic));
  if (Object.hasOwn(listers, topic)) return showTable(topic, await loadEntries(topic));
  return showDetails(selectByName(await loadCatalog(), topic));
}

async function describeFile(path: string): Promise<Catalog> {
  const system = await findSystem(path);
  const scenarios = (await listScenarios(system)).map((name) => ({
    name,
    summary: `dtest explore ${shellQuote(path)} --scenario ${shellQuote(name)}`,
    more: [],
  }));
  return { ...describeCustomSystem(system), ...(scenarios.length > 0 && { scenarios }) };
}

async function listWithinKind(kind: string, name: string): Promise<Listing> {
  const entries = await loadEntries(kind);
  const ofSystem = entries.filter(({ systems }) => systems?.includes(name));
  if (kind === 'bugs' && ofSystem.length > 0) return showTable(kind, ofSystem);
  return showDetails(selectByName({ [kind]: entries }, name));
}

async function loadEntries(kind: string): Promise<readonly Entry[]> {
  return lookUp('kind', listers, kind)();
}

async function loadCatalog(): Promise<Catalog> {
  const catalog: Record<string, readonly Entry[]> = {};
  for (const kind of Object.keys(listers)) catalog[kind] = await loadEntries(kind);
  return catalog;
}

/** Several kinds may have an entry with the same name: `bank` is a workload and a checker. */
function selectByName(catalog: Catalog, name: string): Catalog {
  const listNames = (entry: Entry): string[] => [entry.name, ...(entry.aliases ?? [])];
  const matches = Object.entries(catalog).flatMap(([kind, entries]) => {
    const selected = entries.filter((entry) => listNames(entry).includes(name));
    return selected.length === 0 ? [] : [[kind, selected] as const];
  });
  if (matches.length > 0) return Object.fromEntries(matches);
  const kinds = Object.keys(catalog);
  const suggestion = findNearest(name, [
    ...kinds,
    ...Object.values(catalog).flat().flatMap(listNames),
  ]);
  const hint = suggestion === undefined ? '' : `; did you mean "${suggestion}"?`;
  const expected =
    kinds.length === 1
      ? `a name from dtest list ${kinds.join()}`
      : `a kind (${kinds.join(', ')}), the name of an entry or a system file`;
  throw new UsageError(`expected ${expected}, got "${name}"${hint}`);
}

function showTable(kind: string, entries: readonly Entry[]): Listing {
  return { text: formatTable(kind, entries), json: { [kind]: entries } };
}

function showDetails(catalog: Catalog): Listing {
  return { text: formatDetails(catalog), json: catalog };
}
