import { verdictStyles } from '../../../../../reports/verdict-marks.ts';
import type { CellTable } from '../../bench-metrics.ts';
import type { LiveBench } from '../../live-bench.ts';
import type { LiveCampaign } from '../../live-campaign.ts';
import type { LiveState } from '../../live.ts';

// Every page works without this script. A run in progress is then shown as it was when the page
// loaded.

const section = document.querySelector<HTMLElement>('[data-live]');
if (section !== null) follow(section);
const retryMs = 3000;
if (document.querySelector('.entries [data-running]') !== null)
  setTimeout(() => void refreshRows(), retryMs);

/** Updates the rows of the list that are running, and leaves the reader's selection alone. */
async function refreshRows(): Promise<void> {
  const text = await fetch(location.href)
    .then((response) => response.text())
    .catch(() => '');
  const fresh = [...new DOMParser().parseFromString(text, 'text/html').querySelectorAll('tr')];
  const getAddress = (row: Element): string | null | undefined =>
    row.querySelector('a')?.getAttribute('href');
  for (const row of document.querySelectorAll('.entries tr:has([data-running])')) {
    const cells = [...(fresh.find((each) => getAddress(each) === getAddress(row))?.cells ?? [])];
    for (const [at, cell] of cells.entries()) if (at > 0) row.children[at]?.replaceWith(cell);
  }
  if (document.querySelector('.entries [data-running]') !== null)
    setTimeout(() => void refreshRows(), retryMs);
}

/** Updates a live section from server-sent events until the run, benchmark or campaign ends. */
function follow(section: HTMLElement): void {
  const show = (name: string, text: string): void => {
    const element = section.querySelector(`[data-show="${name}"]`);
    if (element !== null && element.textContent !== text) element.textContent = text;
  };
  const wasRunning = section.dataset.state === 'running';
  const showCard = (text: string): void => {
    const mark = document.querySelector('[data-mark] .mark');
    if (mark !== null) mark.textContent = text;
    document.title = document.title.replace(/^[^:]+/u, text.slice(2));
  };
  const source = new EventSource(section.dataset.live ?? '');
  // A browser has few connections to one server, so a hidden tab gives its own back.
  const pause = (): void => {
    source.close();
    document.addEventListener('visibilitychange', () => follow(section), { once: true });
  };
  const listening = new AbortController();
  if (document.hidden) pause();
  else
    document.addEventListener('visibilitychange', pause, { once: true, signal: listening.signal });
  source.addEventListener('state', (event: MessageEvent<string>) => {
    const now = JSON.parse(event.data) as LiveState | LiveBench | LiveCampaign;
    for (const [name, text] of Object.entries(textsOf(now))) show(name, text);
    if ('metrics' in now) {
      showProgress(section, now.done, 'total' in now ? now.total : now.rounds);
      showMetrics(now.metrics);
    }
    const { valid, summary } = now.verdict;
    show(
      'verdict',
      now.state === 'running' ? summary : `${verdictStyles[valid].symbol} ${summary}`,
    );
    section.classList.toggle('invalid', valid === 'invalid');
    show('state', now.state);
    if (now.state === 'running') showCard('● running');
  });
  source.addEventListener('end', (event: MessageEvent<string>) => {
    source.close();
    listening.abort();
    if (wasRunning) location.replace(event.data);
  });
  // The browser tries again by itself, and the next state replaces this.
  source.addEventListener('error', () => {
    show('state', 'not known');
    const isRefused = source.readyState === EventSource.CLOSED;
    show(
      'verdict',
      isRefused
        ? 'dtest serve has too many live pages; close one, and reload this one.'
        : 'There is no connection to dtest serve, so these figures are out of date.',
    );
    if (wasRunning) showCard('– no connection');
  });
}

function textsOf(now: LiveState | LiveBench | LiveCampaign): Readonly<Record<string, string>> {
  if ('texts' in now) return now.texts;
  return 'metrics' in now ? textsOfBench(now) : textsOfRun(now);
}

function textsOfRun(now: LiveState): Readonly<Record<string, string>> {
  return {
    ok: formatInteger(now.ok),
    mismatch: formatInteger(now.mismatch),
    fail: formatInteger(now.fail - now.mismatch),
    info: formatInteger(now.info),
    perSecond: `${formatInteger(now.perSecond)}/s`,
    elapsed: `${(now.elapsedMs / 1000).toFixed(1)} s`,
    faults: now.faults.length === 0 ? 'none' : now.faults.join(', '),
  };
}

function textsOfBench(now: LiveBench): Readonly<Record<string, string>> {
  return {
    ok: formatInteger(now.ok),
    errors: formatInteger(now.errors),
    done: `${formatInteger(now.done)} of ${formatInteger(now.rounds)}`,
    left: now.state === 'running' ? formatTimeLeft(now.leftMs) : '–',
    cell: now.cell === '' ? '–' : now.cell,
    stage: now.stage === '' ? '–' : now.stage,
  };
}

function showProgress(section: HTMLElement, done: number, all: number): void {
  const bar = section.querySelector<HTMLProgressElement>('[data-progress]');
  if (bar === null) return;
  bar.max = Math.max(1, all);
  bar.value = done;
}

function formatTimeLeft(leftMs: number): string {
  return leftMs < 90_000
    ? `${String(Math.ceil(leftMs / 1000))} s`
    : `${String(Math.round(leftMs / 60_000))} min`;
}

function formatInteger(value: number): string {
  return Math.round(value).toLocaleString('en-US');
}

/**
 * Rewrites the metrics table in the server's format. Its `data-figures` attribute is the title of
 * the first column.
 */
function showMetrics({ columns, rows }: CellTable): void {
  const table = document.querySelector<HTMLTableElement>('[data-figures]');
  if (table === null || columns.length === 0) return;
  const names = columns.map((column) => cellOf('th', column, 'number'));
  table.tHead?.replaceChildren(rowOf([cellOf('th', table.dataset.figures ?? '', ''), ...names]));
  const lines = rows.map(({ cell, texts }) =>
    rowOf([cellOf('th', cell, 'value'), ...texts.map((text) => cellOf('td', text, 'number'))]),
  );
  table.tBodies[0]?.replaceChildren(...lines);
}

function rowOf(cells: readonly HTMLElement[]): HTMLElement {
  const row = document.createElement('tr');
  row.append(...cells);
  return row;
}

function cellOf(name: 'th' | 'td', text: string, kind: string): HTMLElement {
  const cell = document.createElement(name);
  cell.textContent = text;
  cell.className = kind;
  return cell;
}
