import { statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import type { ApiDescription } from '../../../core/api/description.ts';
import { matchesPattern } from '../../../core/api/patterns.ts';
import { findNearest } from '../../../core/options/nearest.ts';
import type { HttpHeaders } from '../clients/http-headers.ts';
import { type ApiDefinition, expandApi } from './definition.ts';
import { readExamples } from './examples.ts';
import { type HttpDescription, summarizeError } from './http-operation.ts';
import { addExamples } from './combine.ts';

export interface LoadedApi extends ApiDefinition {
  /** Absent for Redis, which describes itself, and if a node serves the description. */
  readonly http?: HttpDescription;
  readonly served?: ServedDescription;
}

export interface ServedDescription {
  readonly path: string;
  /** Reads the body of the answer. Rejects with the place of a mistake. */
  read(text: string): Promise<HttpDescription>;
}

/** Each simulated run loads its system again. */
const descriptions = new Map<string, Promise<HttpDescription>>();

/** Reads the description of a system's `api`. Rejects with the place of a mistake. */
export async function loadApi(
  given: string | ApiDefinition,
  directory: string,
): Promise<LoadedApi> {
  const api = expandApi(given);
  const { description } = api;
  if (description === 'redis' && api.examples !== undefined)
    throw new Error("expected no `api.examples` for 'redis', because they are HTTP requests");
  if (description === 'redis') return api;
  const examples = api.examples === undefined ? undefined : await readFile(api.examples, directory);
  const complete = (described: HttpDescription): HttpDescription => {
    const http = examples === undefined ? described : addExamples(described, examples);
    assertPatternsMatch(api, http);
    return http;
  };
  const [, path] = /^GET (\/\S*)$/.exec(description) ?? [];
  if (path === undefined) return { ...api, http: complete(await readFile(description, directory)) };
  // It comes from the program under test, so it may name no file of this machine.
  const read = async (text: string): Promise<HttpDescription> =>
    complete(await withName(description, readDocuments(resolve('/served'), [], text)));
  return { ...api, served: { path, read } };
}

function readFile(name: string, directory: string): Promise<HttpDescription> {
  const file = resolve(directory, name);
  const stats = statSync(file, { throwIfNoEntry: false });
  if (stats?.isFile() !== true) {
    throw new Error(
      `expected \`api\` to be an OpenAPI file, a .http file, a request such as 'GET /openapi.json', or 'redis', found no file at ${file}`,
    );
  }
  const key = `${directory} ${file} ${stats.size} ${stats.ctimeMs}`;
  const directories = [directory, dirname(file)];
  const reading = descriptions.getOrInsertComputed(key, async () =>
    /\.(?:http|rest)$/i.test(file)
      ? readExamples(file, directories)
      : readDocuments(file, directories),
  );
  return withName(name, reading);
}

/** The description may name further files in `directories`. */
async function readDocuments(
  file: string,
  directories: readonly string[],
  text?: string,
): Promise<HttpDescription> {
  const [{ Documents }, { readOpenApi }] = await Promise.all([
    import('./documents.ts'),
    import('./openapi.ts'),
  ]);
  return readOpenApi(new Documents(file, directories, text));
}

function withName(name: string, reading: Promise<HttpDescription>): Promise<HttpDescription> {
  return reading.catch((error: unknown) => {
    throw new Error(`${name}: ${summarizeError(error)}`);
  });
}

/** A misspelled exclusion would let dtest send what the user has forbidden. */
function assertPatternsMatch(api: ApiDefinition, { operations, omitted }: ApiDescription): void {
  const names = [...operations, ...omitted].map(({ name }) => name);
  for (const list of ['reads', 'without'] as const) {
    const unmatched = api[list]?.find(
      (pattern) => !names.some((name) => matchesPattern([pattern], name)),
    );
    if (unmatched === undefined) continue;
    throw new Error(
      `expected each entry of \`api.${list}\` to match an operation, such as "${findNearest(unmatched, names) ?? names[0] ?? ''}", got "${unmatched}"`,
    );
  }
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
  const isKept = ({ name }: { readonly name: string }): boolean => !matchesPattern(without, name);
  const excluded = [...operations, ...omitted].filter((each) => !isKept(each));
  return {
    operations: operations
      .filter(isKept)
      .map((each) => (matchesPattern(reads, each.name) ? { ...each, isRead: true } : each)),
    omitted: [
      ...omitted.filter(isKept),
      ...excluded.map(({ name }) => ({ name, reason: 'excluded by `without`' })),
    ],
  };
}
