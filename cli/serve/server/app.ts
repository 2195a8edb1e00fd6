import { existsSync } from 'node:fs';
import { lstat, readdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { type Context, Hono } from 'hono';
import { bodyLimit } from 'hono/body-limit';
import { HTTPException } from 'hono/http-exception';
import { streamSSE } from 'hono/streaming';
import { entryUrl } from '../../../core/entry-point.ts';
import { shellQuote } from '../../../core/host/shell-quote.ts';
import { messageOf } from '../../../core/message-of.ts';
import {
  buildComparisonCharts,
  compareSources,
} from '../../../commands/bench/compare/command/compare.ts';
import { openSources } from '../../../commands/bench/compare/command/sources.ts';
import { renderComparisonPage } from '../../../reports/comparison/page.ts';
import { shorten } from '../../../core/visible-text.ts';
import { moduleText } from '../../../reports/package-files.ts';
import { joinModules } from '../../../reports/page/join-modules.ts';
import { repairLatest } from '../../../results/latest.ts';
import { detectKind, latestMarkers, resultKinds } from '../../../results/kinds.ts';
import { removeIfEmpty, removeOwnDirectory } from '../../../core/host/files.ts';
import { parseFilter, filterEntries, paginate } from './filter.ts';
import { type Token, isAllowedHost, isSameOrigin } from './guard.ts';
import { commonHeaders, pagePolicy, reportPolicy } from './headers.ts';
import { watchBench } from './live-bench.ts';
import { watchCampaign } from './live-campaign.ts';
import { watchRun } from './live.ts';
import { renderComparePage } from './pages/compare-page.ts';
import { type EntryPage, renderEntryPage } from './pages/entry-page.ts';
import { renderListPage } from './pages/list-page.ts';
import { serveStyle } from './pages/style.ts';
import { renderTrendsPage } from './pages/trends-page.ts';
import { type EntryId, formatEntryId, formatEntryUrl, parseEntryId } from './paths.ts';
import { sendEntryNotFound, sendMessage, findRequested } from './reply.ts';
import { sendFile, sendZip } from './send.ts';
import { type StoreIndex, createStoreIndex } from './store-index.ts';
import { renderMessagePage } from './pages/layout.ts';

export interface AppOptions {
  readonly store: string;
  /** The host name or address to listen on. */
  readonly hostname: string;
  /** Whether other machines may connect. */
  readonly remote: boolean;
  readonly token: Token;
  /** Aborted when the server stops, to end open streams. */
  readonly signal: AbortSignal;
}

/** A browser opens six connections to a server, and needs one of them to load further pages. */
const maxLiveStreams = 5;
/** An exploration is saved only when it ends, so it has no live state. */
const watchers = {
  run: watchRun,
  bench: watchBench,
  campaign: watchCampaign,
  exploration: () => [],
};

/** Creates the web application of `dtest serve`. */
export function createApp(options: AppOptions): Hono {
  const hono = new Hono();
  const index = createStoreIndex(options.store);
  const script = joinModules(entryUrl('cli/serve/server/pages/scripts/main.ts').href, moduleText);
  guardAll(hono, options);
  hono.get('/', (context) => showList(context, index, options));
  hono.get('/trends', (context) => showTrends(context, index));
  hono.get('/compare', (context) => showComparison(context, index, options));
  hono.get('/compare/report', (context) => showComparison(context, index, options));
  hono.get('/run/:name/:timestamp', (context) => showEntry(context, index, options));
  hono.get('/run/:name/:timestamp/file/*', (context) => sendFile(context, options.store));
  hono.get('/run/:name/:timestamp/zip', (context) => sendZip(context, options.store, index));
  hono.get('/run/:name/:timestamp/live', createLiveHandler(options));
  // The reports of a campaign and of its saved runs link to each other by relative paths.
  hono.get(
    '/run/:from/:name/:timestamp/:file{(report\\.html|summary\\.html|crash\\.txt)}',
    (context) => {
      const { name, timestamp, file } = context.req.param();
      return context.redirect(formatEntryUrl({ name, timestamp }, `file/${file}`));
    },
  );
  hono.post('/run/:name/:timestamp/delete', bodyLimit({ maxSize: 4096 }), (context) =>
    deleteEntry(context, index, options),
  );
  hono.get('/assets/style.css', (context) =>
    context.body(serveStyle, 200, { 'Content-Type': 'text/css; charset=utf-8' }),
  );
  hono.get('/assets/page.js', (context) =>
    context.body(script, 200, { 'Content-Type': 'text/javascript; charset=utf-8' }),
  );
  hono.notFound((context) =>
    sendMessage(context, 404, 'Not found', 'There is nothing at this address.'),
  );
  hono.onError((error, context) => {
    if (!(error instanceof HTTPException)) {
      return sendMessage(context, 500, 'Internal error', shorten(error.message, 500));
    }
    return sendMessage(context, error.status, 'Request rejected', shorten(error.message, 500));
  });
  return hono;
}

/** Installs middleware that sets security headers and checks the request's host and origin. */
function guardAll(hono: Hono, options: AppOptions): void {
  hono.use(async (context, next) => {
    const header = (name: string): string | undefined => context.req.header(name);
    for (const [name, value] of Object.entries(commonHeaders)) context.header(name, value);
    context.header('Content-Security-Policy', pagePolicy);
    const host = header('host');
    if (!isAllowedHost(host, options)) {
      return context.text('The Host header does not match the address of this server.\n', 421);
    }
    if (context.req.method !== 'GET' && context.req.method !== 'HEAD') {
      const origins = { host, origin: header('origin'), fetchSite: header('sec-fetch-site') };
      if (!isSameOrigin(origins)) {
        return context.text('Only pages of this server may change anything.\n', 403);
      }
    }
    return next();
  });
}

async function showList(
  context: Context,
  index: StoreIndex,
  { store }: AppOptions,
): Promise<Response> {
  const all = await index.entries();
  const filter = parseFilter(context.req.query());
  const page = paginate(filterEntries(all, filter), filter.page);
  return context.html(renderListPage({ store, all, filter, page }));
}

async function showTrends(context: Context, index: StoreIndex): Promise<Response> {
  const all = await index.entries();
  const filter = parseFilter(context.req.query());
  const figure = (context.req.query('figure') ?? '').slice(0, 300);
  return context.html(
    renderTrendsPage({ all, matching: filterEntries(all, filter), filter, figure }),
  );
}

const maxCompared = 10;

async function showComparison(
  context: Context,
  index: StoreIndex,
  options: AppOptions,
): Promise<Response> {
  const ids = (context.req.queries('run') ?? []).map(parseEntryId);
  const wanted = ids.filter((id) => id !== null);
  if (wanted.length === 0 || wanted.length !== ids.length || wanted.length > maxCompared) {
    const text = `Select two to ${maxCompared} runs or benchmarks in the list.`;
    return sendMessage(context, 400, 'Nothing to compare', text);
  }
  const entries = await Promise.all(wanted.map((id) => index.entry(id)));
  const known = entries.filter((entry) => entry !== null);
  const ordered = known.sort((one, other) => (one.startedAt < other.startedAt ? -1 : 1));
  const directories = ordered.map((entry) => join(options.store, entry.name, entry.timestamp));
  try {
    const sources = await openSources(options.store, directories);
    const comparison = compareSources(sources, { gates: [], metrics: [] });
    if (context.req.path.endsWith('/report')) {
      context.header('Content-Security-Policy', reportPolicy);
      return await context.html(renderComparisonPage(comparison, buildComparisonCharts(sources)));
    }
    const command = `dtest compare ${directories.map(shellQuote).join(' ')}`;
    const query = ordered
      .map((entry) => `run=${encodeURIComponent(formatEntryId(entry))}`)
      .join('&');
    return context.html(
      renderComparePage({ comparison, command, report: `/compare/report?${query}` }),
    );
  } catch (error) {
    const why = messageOf(error);
    return sendMessage(context, 400, 'These cannot be compared', shorten(why, 1000));
  }
}

async function showEntry(
  context: Context,
  index: StoreIndex,
  { store, token }: AppOptions,
): Promise<Response> {
  const found = await findRequested(context, store);
  const entry = found && (await index.entry(found));
  if (found === null || entry === null) return sendEntryNotFound(context);
  const files = await listFiles(found.directory);
  return context.html(renderEntryPage({ entry, files, token: token.text }));
}

/** Lists the files of a result, including those in `charts/` and the node directories. */
async function listFiles(directory: string): Promise<EntryPage['files']> {
  const found: { path: string; bytes: number }[] = [];
  const walk = async (relativeDir: string, depth: number): Promise<void> => {
    const children = await readdir(join(directory, relativeDir), { withFileTypes: true }).catch(
      () => [],
    );
    for (const child of children) {
      const path = relativeDir === '' ? child.name : `${relativeDir}/${child.name}`;
      if (child.isDirectory() && depth < 2) await walk(path, depth + 1);
      if (!child.isFile()) continue;
      const kind = await lstat(join(directory, path)).catch(() => null);
      if (kind !== null) found.push({ path, bytes: kind.size });
    }
  };
  await walk('', 0);
  return found.sort((one, other) => (one.path < other.path ? -1 : 1));
}

/**
 * Creates the handler that sends one server-sent event per second while the run is in progress and
 * the page is open.
 */
function createLiveHandler({ store, signal }: AppOptions): (context: Context) => Promise<Response> {
  let open = 0;
  return async (context) => {
    const found = await findRequested(context, store);
    if (found === null) return sendEntryNotFound(context);
    if (open >= maxLiveStreams) {
      const text = `${maxLiveStreams} live pages are already open; close one.`;
      return sendMessage(context, 429, 'Too many live pages', text);
    }
    open++;
    return streamSSE(context, async (stream) => {
      const gone = new AbortController();
      stream.onAbort(() => gone.abort());
      const either = AbortSignal.any([gone.signal, signal]);
      try {
        const watch = watchers[detectKind(found.directory) ?? 'run'];
        for await (const state of watch(found.directory, either)) {
          await stream.writeSSE({ event: 'state', data: JSON.stringify(state) });
        }
        // If the server is stopping, the page must not take that for the end of the work.
        if (!either.aborted) await stream.writeSSE({ event: 'end', data: chooseNextPage(found) });
      } finally {
        open--;
      }
    });
  };
}

/** Returns the address of the report of a result that has ended, or of its page if it has none. */
function chooseNextPage(found: EntryId & { readonly directory: string }): string {
  const { report } = resultKinds[detectKind(found.directory) ?? 'run'];
  return formatEntryUrl(found, existsSync(join(found.directory, report)) ? `file/${report}` : '');
}

async function deleteEntry(
  context: Context,
  index: StoreIndex,
  { store, token }: AppOptions,
): Promise<Response> {
  const form = await context.req.parseBody().catch(() => {
    throw new HTTPException(400, { message: 'Expected a form, got something else.' });
  });
  const found = await findRequested(context, store);
  if (!token.matches(form.token)) {
    // Reloading this page would send the same form again.
    const text = 'The server was restarted after that page was loaded. Open it again to delete it.';
    const back = found === null ? undefined : formatEntryUrl(found);
    return context.html(renderMessagePage('Not deleted', text, back), 403);
  }
  const entry = found && (await index.entry(found));
  if (found === null || entry === null) return sendEntryNotFound(context);
  if (entry.state === 'running') {
    const text = `${formatEntryId(entry)} is still running; stop it first.`;
    return sendMessage(context, 409, 'Not deleted', text);
  }
  await removeEntry(store, found.directory);
  return context.redirect('/', 303);
}

/**
 * Deletes an entry's directory, and its parent if that is then empty. Points `latest` at the newest
 * remaining result.
 */
async function removeEntry(store: string, directory: string): Promise<void> {
  await removeOwnDirectory(directory);
  await removeIfEmpty(dirname(directory));
  await repairLatest(store, latestMarkers);
}
