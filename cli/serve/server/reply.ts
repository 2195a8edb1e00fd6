import type { Context } from 'hono';
import type { ContentfulStatusCode } from 'hono/utils/http-status';
import { renderMessagePage } from './pages/layout.ts';
import { type EntryId, entryId, resolveEntryDirectory } from './paths.ts';

/** Responds with a short message page. */
export function sendMessage(
  context: Context,
  status: ContentfulStatusCode,
  title: string,
  text: string,
): Response {
  return context.html(renderMessagePage(title, text), status);
}

/** Finds the result that the request's path names. Returns `null` if it is invalid or missing. */
export async function findRequested(
  context: Context,
  store: string,
): Promise<(EntryId & { readonly directory: string }) | null> {
  const id = entryId(context.req.param('name'), context.req.param('timestamp'));
  const directory = id && (await resolveEntryDirectory(store, id));
  return id === null || directory === null ? null : { ...id, directory };
}

/** Responds with 404 for a result that does not exist. */
export function sendEntryNotFound(context: Context): Response {
  const text = 'There is no such result; it may have been deleted.';
  return sendMessage(context, 404, 'Not found', text);
}
