import { createReadStream } from 'node:fs';
import { lstat } from 'node:fs/promises';
import { Readable } from 'node:stream';
import type { Context } from 'hono';
import { filePolicy, reportPolicy } from './headers.ts';
import { resolveEntryFile } from './paths.ts';
import { sendEntryNotFound, findRequested } from './reply.ts';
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
  context.header('Content-Length', String(size));
  const stream = size === 0 ? null : createReadStream(path, { end: size - 1 });
  return context.body(stream === null ? '' : (Readable.toWeb(stream) as ReadableStream));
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

/** Sends an entry's directory as a zip archive. */
export async function sendZip(context: Context, store: string): Promise<Response> {
  const found = await findRequested(context, store);
  if (found === null) return sendEntryNotFound(context);
  const name = `${found.name}-${found.timestamp}`;
  context.header('Content-Type', 'application/zip');
  context.header('Content-Disposition', `attachment; filename="${name}.zip"`);
  return context.body(await createZipStream(found.directory, name));
}
