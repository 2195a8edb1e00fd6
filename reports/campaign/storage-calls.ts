import { count, plural } from '../format.ts';
import { type Markup, markup } from '../markup/markup.ts';
import { renderNote, renderSection } from '../page/elements.ts';
import { type Column, renderHtmlTable } from '../table.ts';
import type { CallKindSummary, CampaignSummary } from '../../core/run/campaign-summary.ts';

const maxNamedKinds = 10;
const maxRows = 300;

const lacksPowerLoss = ({ powerLosses }: CallKindSummary): boolean => powerLosses === 0;
const lacksError = ({ errors }: CallKindSummary): boolean => errors === 0;

function groupBySystem({ storageCalls = [] }: CampaignSummary): [string, CallKindSummary[]][] {
  return [...Map.groupBy(storageCalls, ({ system }) => system)];
}

function describeShare(system: string, kinds: readonly CallKindSummary[]): string {
  const hit = kinds.length - kinds.filter(lacksPowerLoss).length;
  const fallible = kinds.filter(({ errors }) => errors !== undefined);
  const failed = fallible.length - fallible.filter(lacksError).length;
  const errors = `, and injected an error into ${count(failed)} of the ${count(fallible.length)} that can fail`;
  return `${system} makes ${plural(kinds.length, 'kind')} of file system calls; dtest cut the power during ${count(hit)} of them${fallible.length > 0 ? errors : ''}`;
}

/** Says for each simulated program how many kinds of its storage calls a fault has met. */
export function formatStorageCalls(summary: CampaignSummary): string[] {
  return groupBySystem(summary).map(([system, kinds]) => describeShare(system, kinds));
}

/** Names the first kinds that had no power loss, and those that had no error. */
export function formatUntriedCalls(summary: CampaignSummary): string[] {
  const faults = [
    ['power loss', lacksPowerLoss],
    ['error', lacksError],
  ] as const;
  return groupBySystem(summary).flatMap(([system, kinds]) =>
    faults.flatMap(([fault, lacksFault]) => {
      const names = kinds.filter(lacksFault).map(({ kind }) => kind);
      const left = names.length - maxNamedKinds;
      const more = left > 0 ? `; and ${count(left)} more` : '';
      const listed = names.slice(0, maxNamedKinds).join('; ');
      return names.length === 0 ? [] : `No ${fault} in ${system} at: ${listed}${more}`;
    }),
  );
}

/** Renders the kinds of storage calls, with the untried ones first. Returns `null` if there are none. */
export function renderStorageSection(summary: CampaignSummary): Markup | null {
  const systems = groupBySystem(summary);
  if (systems.length === 0) return null;
  return renderSection('storage', 'Storage calls', [
    renderNote(
      'The faults that ambush:power, disk:sync-error and disk:full injected at each kind of call. More seeds or more writes may reach the kinds that were not hit.',
    ),
    systems.map(([system, kinds]) => renderKinds(system, kinds)),
  ]);
}

function renderKinds(system: string, kinds: readonly CallKindSummary[]): Markup {
  const formatHits = (hits: number | undefined): string => {
    if (hits === undefined) return 'cannot fail';
    return hits === 0 ? 'not hit' : count(hits);
  };
  const columns: Column<CallKindSummary>[] = [
    { title: 'kind of call', cell: ({ kind }) => kind },
    { title: 'runs', cell: ({ runs }) => count(runs), kind: 'number' },
    { title: 'power losses', cell: ({ powerLosses }) => formatHits(powerLosses), kind: 'number' },
    { title: 'errors', cell: ({ errors }) => formatHits(errors), kind: 'number' },
  ];
  const countMissing = (kind: CallKindSummary): number =>
    Number(lacksPowerLoss(kind)) + Number(lacksError(kind));
  const rows = kinds.toSorted((one, other) => countMissing(other) - countMissing(one));
  const left = rows.length - maxRows;
  return markup`<h3>${describeShare(system, kinds)}</h3>
${renderHtmlTable({ columns, rows: rows.slice(0, maxRows) })}
${left > 0 && renderNote(`and ${plural(left, 'more kind')}, in summary.json`)}`;
}
