import { digits } from '../../../../reports/format.ts';
import { type Markup, markup } from '../../../../reports/markup/markup.ts';
import { clip, shorten } from '../../../../core/visible-text.ts';
import { renderNote } from '../../../../reports/page/elements.ts';
import { type Column, renderHtmlTable } from '../../../../reports/table.ts';
import { resultKinds } from '../../../../results/kinds.ts';
import { type CellTable, buildCellTable, formatMetricValue } from '../bench-metrics.ts';
import type { Entry } from '../entry.ts';
import { formatEntryId, formatEntryUrl } from '../paths.ts';
import type { Related } from '../related.ts';
import { chooseColor } from '../../../../reports/verdict-marks.ts';
import { renderLayout, renderVerdictMark, renderTime } from './layout.ts';
import { describeEntry, hasMetrics } from './list-page.ts';

export interface EntryPage {
  readonly entry: Entry;
  /** The entry's files, relative to its directory, with their sizes. */
  readonly files: readonly { readonly path: string; readonly bytes: number }[];
  readonly token: string;
}

/** No shell accepts a longer one. */
const maxCommandLength = 100_000;

/** Renders the page of a result: its verdict, files and actions. */
export function renderEntryPage({ entry, files, token }: EntryPage): string {
  const id = formatEntryId(entry);
  const report = files.find(({ path }) => path === resultKinds[entry.kind].report);
  const pictures = files
    .filter(({ path }) => /^charts\/[\w.-]+\.png$/u.test(path))
    .map(({ path }) => {
      const name = path.slice('charts/'.length, -'.png'.length);
      return markup`<img src="${formatEntryUrl(entry, `file/${path}`)}" alt="${name}" loading="lazy">`;
    });
  const links = files.map(
    ({ path, bytes }) =>
      markup`<li><a class="value" href="${formatEntryUrl(entry, `file/${path}`)}">${shorten(path, 120)}</a>
<span class="faint small">${size(bytes)}</span></li>`,
  );
  return renderLayout(
    { title: `${entry.valid ?? entry.state}: ${shorten(id, 120)}`, at: 'other' },
    markup`<section class="verdict ${entry.valid === null ? 'open' : chooseColor({ ...entry, valid: entry.valid })}">
<p class="about small"><span class="value">${id}</span>, started ${renderTime(entry.startedAt)} UTC</p>
<h1 class="value">${describeEntry(entry)}</h1>
<p data-mark>${renderVerdictMark(entry)}</p>
<p class="reason value">${clip(entry.reason, 2000)}</p>
${entry.command !== '' && markup`<div class="command"><pre><code>${clip(entry.command, maxCommandLength)}</code></pre></div>`}
</section>
${isFollowed(entry) && liveSection(entry)}
<div class="actions">${report && markup`<a class="button" href="${formatEntryUrl(entry, `file/${report.path}`)}">Open the report</a>`}
<a class="button" href="${formatEntryUrl(entry, 'zip')}">Download as zip</a>${hasMetrics(entry) && trendLink(entry)}</div>
${relatedSection(entry)}
${metricsSection(entry)}
${pictures.length > 0 && markup`<section><h2>Charts</h2><div class="gallery">${pictures}</div></section>`}
<section><h2>Files</h2><ul class="links">${links}</ul></section>
<section><details><summary>Delete…</summary><form method="post" action="${formatEntryUrl(entry, 'delete')}">
<p>Deletes the directory and everything in it. This cannot be undone. ${warnOfLinks(entry)}</p>
<input type="hidden" name="token" value="${token}">
<button class="danger" type="submit">Delete permanently</button></form></details></section>`,
  );
}

function warnOfLinks({ kind, related }: Entry): string {
  if (related.length === 0) return '';
  return kind === 'campaign'
    ? 'The runs that it has saved remain.'
    : 'The report of its campaign refers to this run, and dtest needs it to replay that bug.';
}

/** The metrics of a benchmark name their cell, and the commonest of them may belong to other benchmarks. */
function trendLink({
  kind,
  systems: [system = ''],
  workloads: [workload = ''],
  metrics,
}: Entry): Markup {
  const figure = Object.keys(metrics).find((name) => name.endsWith(' throughput'));
  const query = new URLSearchParams({
    kind,
    system,
    workload,
    ...(figure !== undefined && { figure }),
  }).toString();
  return markup`<a class="button" href="/trends?${query}">Trend</a>`;
}

function size(bytes: number): string {
  if (bytes < 1000) return `${bytes} B`;
  return bytes < 1e6 ? `${digits(bytes / 1000)} kB` : `${digits(bytes / 1e6)} MB`;
}

/**
 * Returns whether the page has a live section. An unfinished run or benchmark is read once, as far
 * as it got.
 */
function isFollowed({ kind, state }: Entry): boolean {
  return state === 'running' || (state === 'unfinished' && kind !== 'campaign');
}

/** The labels of the live tiles for each kind of entry, keyed by field name. */
const liveTiles = {
  run: {
    elapsed: 'time',
    perSecond: 'last second',
    ok: 'ok',
    mismatch: 'mismatch',
    fail: 'fail: no effect',
    info: 'info: unknown',
    faults: 'active faults',
  },
  bench: {
    done: 'rounds',
    left: 'time left',
    cell: 'current cell',
    stage: 'stage',
    ok: 'ok',
    errors: 'errors',
  },
  campaign: {
    done: 'runs',
    perSecond: 'runs per second',
    left: 'time left',
    invalid: 'invalid',
    crashed: 'crashed',
    unknown: 'unknown',
  },
} as const;

/** Renders the live section, which the page's script fills in. */
function liveSection(entry: Entry): Markup | null {
  if (entry.kind === 'exploration') return null;
  const tile = (name: string, show: string): Markup =>
    markup`<div><dt>${name}</dt><dd data-show="${show}">–</dd></div>`;
  const tiles = Object.entries(liveTiles[entry.kind]).map(([show, name]) => tile(name, show));
  const steps = { run: null, bench: 'Rounds', campaign: 'Runs' }[entry.kind];
  return markup`<section data-live="${formatEntryUrl(entry, 'live')}" data-state="${entry.state}"><h2>Live</h2>
<p role="status"><strong data-show="verdict" class="value">…</strong></p>
${steps !== null && markup`<progress data-progress aria-label="${steps} completed"></progress>`}
<dl class="tiles">${tile('state', 'state')}${tiles}</dl>
${entry.kind === 'campaign' && renderLiveTable('worker', { columns: [], rows: [] })}</section>`;
}

/** Renders links to the runs that a campaign saved, or to the campaign that saved a run. */
function relatedSection({ kind, related }: Entry): Markup | null {
  if (related.length === 0) return null;
  const link = (other: Related): Markup =>
    markup`<li><a class="value" href="${formatEntryUrl(other)}">${formatEntryId(other)}</a> <span class="value">${shorten(other.text, 300)}</span></li>`;
  return markup`<section><h2>${kind === 'campaign' ? 'Saved runs' : 'Belongs to'}</h2><ul>${related.map(link)}</ul></section>`;
}

function metricsSection(entry: Entry): Markup | null {
  const { kind, state, metrics, period } = entry;
  const isLive = kind === 'bench' && state === 'running';
  const entries = Object.entries(metrics).slice(0, 2000);
  if (entries.length === 0 && !isLive) return null;
  const content =
    kind === 'bench'
      ? [
          renderNote('Geometric means over the rounds; costs are per operation.'),
          renderLiveTable('measured', buildCellTable(entry)),
        ]
      : markup`<dl class="facts">${entries.map(([name, value]) => markup`<dt class="value">${shorten(name, 120)}</dt><dd>${formatMetricValue(name, value)}</dd>`)}</dl>`;
  return markup`<section><h2>Metrics${isLive && ' so far'}${period !== undefined && `: ${period}`}</h2>${content}</section>`;
}

/** Renders a table that the page's script updates. `title` is that of the first column. */
function renderLiveTable(title: string, table: CellTable): Markup {
  type Row = CellTable['rows'][number];
  const columns: Column<Row>[] = [
    { title, kind: 'header', cell: ({ cell }) => cell },
    ...table.columns.map((name, at): Column<Row> => ({
      title: name,
      kind: 'number',
      cell: ({ texts }) => texts[at] ?? '',
    })),
  ];
  return renderHtmlTable(
    { columns, rows: table.rows },
    { attributes: markup`data-figures="${title}"` },
  );
}
