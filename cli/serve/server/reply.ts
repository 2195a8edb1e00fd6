import type { Context } from 'hono';
import type { ContentfulStatusCode } from 'hono/utils/http-status';
import { renderMessagePage } from './pages/layout.ts';
import { type EntryId, entryId } from './paths.ts';

/** Responds with a short message page. */
export function sendMessage(
  context: Context,
  status: ContentfulStatusCode,
  title: string,
  text: string,
): Response {
  return context.html(renderMessagePage(title, text), status);
}

/** Parses the entry id in the request's path. Returns `null` if it is invalid. */
export function parseRequestedId(context: Context): EntryId | null {
  return entryId(context.req.param('name'), context.req.param('timestamp'));
}

/** Responds with 404 for a result that does not exist. */
export function sendEntryNotFound(context: Context): Response {
  const text = 'There is no such result; it may have been deleted.';
  return sendMessage(context, 404, 'Not found', text);
}
