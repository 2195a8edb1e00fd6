import { statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import type { ApiDescription } from '../../../core/api/description.ts';
import { findNearest } from '../../../core/options/nearest.ts';
import type { HttpHeaders } from '../clients/http-headers.ts';
import { type ApiDefinition, expandApi } from './definition.ts';
import { readExamples } from './examples.ts';
import { type HttpDescription, summarizeError } from './http-operation.ts';

export interface LoadedApi extends ApiDefinition {
  /** Absent for Redis, which describes itself. */
  readonly http?: HttpDescription;
}

/** Each simulated run loads its system again. */
const descriptions = new Map<string, Promise<HttpDescription>>();

/** Reads the description of a system's `api`. Rejects with the place of a mistake. */
export async function loadApi(
  given: string | ApiDefinition,
  directory: string,
): Promise<LoadedApi> {
  const api = expandApi(given);
  if (api.description === 'redis') return api;
  const file = resolve(directory, api.description);
  const stats = statSync(file, { throwIfNoEntry: false });
  if (stats?.isFile() !== true) {
    throw new Error(
      `expected \`api\` to be an OpenAPI file, a .http file or 'redis', found no file at ${file}`,
    );
  }
  const key = `${directory} ${file} ${stats.size} ${stats.ctimeMs}`;
  const reading = descriptions.get(key) ?? readDescription(file, [directory, dirname(file)]);
  descriptions.set(key, reading);
  const http = await reading.catch((error: unknown) => {
    throw new Error(`${api.description}: ${summarizeError(error)}`);
  });
  assertPatternsMatch(api, http);
  return { ...api, http };
}

/** The description may name further files in `directories`. */
async function readDescription(
  file: string,
  directories: readonly string[],
): Promise<HttpDescription> {
  if (/\.(?:http|rest)$/i.test(file)) return readExamples(file, directories);
  const { readOpenApi } = await import('./openapi.ts');
  return readOpenApi(file, directories);
}

/** A misspelled exclusion would let dtest send what the user has forbidden. */
function assertPatternsMatch(api: ApiDefinition, { operations, omitted }: ApiDescription): void {
  const names = [...operations, ...omitted].map(({ name }) => name);
  for (const list of ['reads', 'without'] as const) {
    const unmatched = api[list]?.find((pattern) => !names.some((name) => matches([pattern], name)));
    if (unmatched === undefined) continue;
    throw new Error(
      `expected each entry of \`api.${list}\` to match an operation, such as "${findNearest(unmatched, names) ?? names[0] ?? ''}", got "${unmatched}"`,
    );
  }
}

function matches(patterns: readonly string[] | undefined, name: string): boolean {
  const toSource = (pattern: string): string =>
    pattern
      .split('*')
      .map((part) => RegExp.escape(part))
      .join('.*');
  return patterns?.some((each) => new RegExp(`^${toSource(each)}$`, 'i').test(name)) === true;
}

/** Leaves out the operations that need a header which `headers` lacks. A function may return any. */
export function requireHeaders(
  description: HttpDescription,
  headers: HttpHeaders = {},
): HttpDescription {
  if (typeof headers === 'function') return description;
  const given = Object.keys(headers).map((name) => name.toLowerCase());
  const omitted = description.operations.flatMap(({ name, openHeaders = [] }) => {
    const missing = openHeaders.find((each) => !given.includes(each));
    if (missing === undefined) return [];
    return { name, reason: `its header ${missing} has no value; set it in \`api.headers\`` };
  });
  return {
    operations: description.operations.filter((one) =>
      omitted.every(({ name }) => name !== one.name),
    ),
    omitted: [...description.omitted, ...omitted],
  };
}

/** Applies `reads` and `without`. */
export function selectOperations(
  { operations, omitted }: ApiDescription,
  { reads, without }: ApiDefinition,
): ApiDescription {
  const isKept = ({ name }: { readonly name: string }): boolean => !matches(without, name);
  const excluded = [...operations, ...omitted].filter((each) => !isKept(each));
  return {
    operations: operations
      .filter(isKept)
      .map((each) => (matches(reads, each.name) ? { ...each, isRead: true } : each)),
    omitted: [
      ...omitted.filter(isKept),
      ...excluded.map(({ name }) => ({ name, reason: 'excluded by `without`' })),
    ],
  };
}
