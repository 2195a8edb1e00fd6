import { createReadStream } from 'node:fs';
import { lstat, readFile } from 'node:fs/promises';
import { Readable } from 'node:stream';
import type { Context } from 'hono';
import { brand } from '../../../reports/page/document.ts';
import { filePolicy, reportPolicy } from './headers.ts';
import { formatEntryId, resolveEntryDirectory, resolveEntryFile } from './paths.ts';
import { sendEntryNotFound, findRequested } from './reply.ts';
import type { StoreIndex } from './store-index.ts';
import { createZipStream } from './zip.ts';

/**
 * Responds with the requested file of a saved result: images as they are, reports in a sandbox, and
 * anything else as text or a download. Responds with 404 if there is no such file.
 */
export async function sendFile(context: Context, store: string): Promise<Response> {
  const found = await findRequested(context, store);
  const requested = restOfPath(context);
  const path =
    found === null || requested === null
      ? null
      : await resolveEntryFile(found.directory, requested);
  if (path === null) return sendEntryNotFound(context);
  const { size } = await lstat(path);
  const type = typeOf(path);
  context.header('Content-Security-Policy', type.policy);
  context.header('Content-Type', type.contentType);
  if (type.policy === reportPolicy) return context.body(linkToList(await readFile(path, 'utf8')));
  context.header('Content-Length', String(size));
  const stream = size === 0 ? null : createReadStream(path, { end: size - 1 });
  return context.body(stream === null ? '' : (Readable.toWeb(stream) as ReadableStream));
}

/** A report is a file, and cannot know that it is being served. */
function linkToList(page: string): string {
  return page.replace(brand, `${brand}<a href="/">All results</a>`);
}

/**
 * Returns the wildcard part of the path, decoded once like the router's parameters. `null` if it is
 * malformed.
 */
function restOfPath(context: Context): string | null {
  const { pathname } = new URL(context.req.url);
  const [, , , , , ...rest] = pathname.split('/');
  try {
    return rest.map(decodeURIComponent).join('/');
  } catch {
    return null;
  }
}

function typeOf(path: string): { readonly contentType: string; readonly policy: string } {
  const text = 'text/plain; charset=utf-8';
  if (path.endsWith('.html')) {
    return { contentType: 'text/html; charset=utf-8', policy: reportPolicy };
  }
  if (path.endsWith('.png')) return { contentType: 'image/png', policy: filePolicy };
  const isText = /\.(?:jsonl?|md|log|xml|txt)$/u.test(path);
  return { contentType: isText ? text : 'application/octet-stream', policy: filePolicy };
}

/** Sends an entry's directory as a zip archive. That of a campaign has its saved runs too, so that its links work. */
export async function sendZip(
  context: Context,
  store: string,
  index: StoreIndex,
): Promise<Response> {
  const found = await findRequested(context, store);
  const entry = found && (await index.entry(found));
  if (found === null || entry === null) return sendEntryNotFound(context);
  const name = `${found.name}-${found.timestamp}`;
  const directories = new Map<string, string>();
  for (const id of entry.kind === 'campaign' ? [found, ...entry.related] : []) {
    const directory = await resolveEntryDirectory(store, id);
    if (directory !== null) directories.set(`${name}/${formatEntryId(id)}`, directory);
  }
  if (directories.size === 0) directories.set(name, found.directory);
  context.header('Content-Type', 'application/zip');
  context.header(
    'Content-Disposition',
    `attachment; filename*=UTF-8''${encodeURIComponent(name)}.zip`,
  );
  return context.body(await createZipStream(directories));
}
