// The formats in which the service of notes answers a read.
import { type Json, type JsonObject, isObject } from '../../../core/json.ts';
import type { Response } from '../world/http.ts';
import type { Host } from '../world/program.ts';

/** Creates the answer to a read of a document, whose `items` are its list if it has one. */
export function formatDocument(
  host: Host,
  document: JsonObject,
  headers: Response['headers'],
): Response {
  const createText = (type: string, body: string): Response => ({
    status: 200,
    headers: { ...headers, 'content-type': type },
    body,
  });
  const { items, ...envelope } = document;
  if (host.has('yaml')) return createText('application/yaml', formatYaml(document));
  if (host.has('html')) return createText('text/html', `<!doctype html>\n${formatHtml(document)}`);
  if (host.has('json-lines') && Array.isArray(items)) {
    const lines = [envelope, ...(items as readonly Json[])].map(
      (each) => `${JSON.stringify(each)}\n`,
    );
    return createText('application/jsonl', lines.join(''));
  }
  return { status: 200, headers: { ...headers }, body: document };
}

/** A JSON scalar is also one of YAML. */
function formatYaml(document: JsonObject, indent = ''): string {
  const formatItem = (item: Json): string => `  -\n${formatYaml(item as JsonObject, '    ')}`;
  return Object.entries(document)
    .map(([name, value]) =>
      Array.isArray(value) && value.length > 0
        ? `${name}:\n${value.map(formatItem).join('')}`
        : `${indent}${name}: ${JSON.stringify(value)}\n`,
    )
    .join('');
}

function formatHtml(value: Json | undefined): string {
  if (Array.isArray(value))
    return `<ul>\n${value.map((item: Json) => `<li>${formatHtml(item)}</li>\n`).join('')}</ul>`;
  if (!isObject(value))
    return JSON.stringify(value).replaceAll('&', '&amp;').replaceAll('<', '&lt;');
  const rows = Object.entries(value).map(
    ([name, field]) => `<dt>${name}</dt><dd>${formatHtml(field)}</dd>\n`,
  );
  return `<dl>\n${rows.join('')}</dl>`;
}
