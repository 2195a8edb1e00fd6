import { digits, duration } from '../../../../reports/format.ts';
import { type Markup, markup } from '../../../../reports/markup/markup.ts';
import { shorten } from '../../../../core/visible-text.ts';
import { type Column, type Cell, renderHtmlTable } from '../../../../reports/table.ts';
import type { Entry } from '../entry.ts';
import { type Filter, type Page, listFilterValues } from '../filter.ts';
import { formatEntryId, formatEntryUrl } from '../paths.ts';
import { renderLayout, renderVerdictMark, renderTime } from './layout.ts';
import { allKinds } from '../../../../results/kinds.ts';

export interface ListPage {
  readonly store: string;
  readonly all: readonly Entry[];
  readonly filter: Filter;
  readonly page: Page;
}

/** Renders one page of the filtered results. */
export function renderListPage({ store, all, filter, page }: ListPage): string {
  return renderLayout(
    { title: `dtest: ${shorten(store, 80)}`, at: 'list' },
    markup`<section><h1>Runs</h1>
<p class="faint">${page.found === all.length ? `${all.length}` : `${page.found} of ${all.length}`} in <code>${shorten(store, 200)}</code>, the newest first. The figures of a run with faults cover only the time under faults.</p>
${renderFilterForm(all, filter)}
${page.shown.length === 0 ? empty(all.length) : table(page.shown)}
${pager(filter, page)}</section>`,
  );
}

function empty(count: number): Markup {
  return count === 0
    ? markup`<p>No results yet. Start with <code>dtest run register</code>.</p>`
    : markup`<p>No results match these filters. <a href="/">Show everything</a></p>`;
}

/** Renders the filters as a GET form, so that every view has a URL. */
export function renderFilterForm(all: readonly Entry[], filter: Filter, more?: Markup): Markup {
  return markup`<form class="filters" method="get">
${renderSelect({ name: 'kind' }, allKinds, filter.kind)}
${renderSelect({ name: 'system' }, listFilterValues(all, 'systems'), filter.system)}
${renderSelect({ name: 'workload' }, listFilterValues(all, 'workloads'), filter.workload)}
${renderSelect({ name: 'verdict' }, ['valid', 'invalid', 'unknown', 'running', 'unfinished', 'broken'], filter.verdict)}
<label>from<input type="date" name="from" value="${filter.from}"></label>
<label>to<input type="date" name="to" value="${filter.to}"></label>
${more}
<button type="submit">Show</button>
<a class="button" href="?">All</a>
</form>`;
}

/** Renders a labeled `<select>` element. */
export function renderSelect(
  { name, label = name }: { readonly name: string; readonly label?: string },
  values: readonly string[],
  chosen: string,
  describe: (value: string) => string = (value) => shorten(value, 60),
): Markup {
  const option = (value: string): Markup =>
    value === chosen
      ? markup`<option value="${value}" selected>${describe(value)}</option>`
      : markup`<option value="${value}">${describe(value)}</option>`;
  const known = chosen === '' || values.includes(chosen) ? values : [chosen, ...values];
  return markup`<label>${label}<select name="${name}"><option value="">any</option>${known.map(option)}</select></label>`;
}

/** The columns that identify an entry in a table. */
export const entryColumns: readonly Column<Entry>[] = [
  { title: 'started (UTC)', kind: 'label', cell: (entry) => ({ html: renderLink(entry) }) },
  { title: 'verdict', className: 'outcome', cell: (entry) => ({ html: renderVerdictMark(entry) }) },
  { title: 'what', kind: 'text', className: 'what', cell: describeEntry },
];

function table(rows: readonly Entry[]): Markup {
  const formatP99 = ({ metrics }: Entry): string => duration(metrics.p99 ?? Number.NaN);
  const columns: Column<Entry>[] = [
    { title: 'compare', cell: (entry) => ({ html: renderCheckbox(entry) }) },
    ...entryColumns,
    { title: 'throughput', kind: 'number', className: 'figure', cell: throughputText },
    { title: 'p99', kind: 'number', className: 'optional', cell: formatP99 },
    {
      title: 'reason',
      kind: 'text',
      className: 'reason',
      cell: (each) => shorten(each.reason, 160),
    },
  ];
  return markup`<form method="get" action="/compare">
${renderHtmlTable({ columns, rows }, { attributes: markup`class="entries"` })}
<div class="actions"><button type="submit">Compare the selected</button>
<span class="small faint">The oldest is the baseline.</span></div></form>`;
}

function renderLink(entry: Entry): Markup {
  return markup`<a href="${formatEntryUrl(entry)}">${renderTime(entry.startedAt)}</a>`;
}

/** Whether an entry can be compared with others, and has a trend. */
export function hasMetrics({ kind }: Entry): boolean {
  return kind === 'run' || kind === 'bench';
}

function renderCheckbox(entry: Entry): Markup | null {
  if (!hasMetrics(entry)) return null;
  const id = formatEntryId(entry);
  return markup`<input type="checkbox" name="run" value="${id}" aria-label="Compare ${shorten(id, 120)}">`;
}

/** Formats the throughput. For a benchmark it is that of the best cell. */
function throughputText({ kind, metrics }: Entry): string | Cell {
  const missing = { html: markup`<span class="optional">–</span>` };
  if (kind !== 'bench') {
    return metrics.throughput === undefined ? missing : `${digits(metrics.throughput)}/s`;
  }
  const all = Object.entries(metrics).filter(([name]) => name.endsWith(' throughput'));
  const best = all.reduce((max, [, value]) => Math.max(max, value), 0);
  return best === 0 ? missing : `up to ${digits(best)}/s`;
}

/** Describes an entry, such as `register on raft (local)`. */
export function describeEntry({ kind, name, systems, workloads, world, variant }: Entry): string {
  if (systems.length + workloads.length === 0) return shorten(name, 80);
  const tested = [workloads, systems].map((each) => shorten(each.join(', '), 80)).filter(Boolean);
  const details = [world, variant].filter(Boolean).join(', ');
  const subject = `${tested.join(' on ')}${details && ` (${shorten(details, 80)})`}`;
  return kind === 'run' ? subject : `${kind}: ${subject}`;
}

function pager(filter: Filter, { page, pages }: Page): Markup | null {
  if (pages === 1) return null;
  const to = (number: number): string => {
    const { page: _, ...rest } = filter;
    const set = Object.entries(rest).filter(([, value]) => value !== '');
    return `?${new URLSearchParams([...set, ['page', String(number)]]).toString()}`;
  };
  return markup`<nav class="pages" aria-label="Pages">
${page > 1 && markup`<a rel="prev" href="${to(page - 1)}">Newer</a>`}
<span class="faint">page ${page} of ${pages}</span>
${page < pages && markup`<a rel="next" href="${to(page + 1)}">Older</a>`}</nav>`;
}
