import { isObject } from '../../../core/json.ts';
import { assertKnown } from '../../../core/options/nearest.ts';
import type { HttpHeaders } from '../clients/http-headers.ts';
import { arrayOf, isString, shape } from '../shapes.ts';

/** The API of a service, with what its description does not say. */
export interface ApiDefinition {
  /** An OpenAPI file, a request for one such as `GET /openapi.json`, a `.http` file of example requests, or `redis`. */
  readonly description: string;
  /** A `.http` file. Each of its requests replaces the described operation that has its route. */
  readonly examples?: string;
  /** Further operations that change nothing, such as `POST /search`. `*` stands for any text. */
  readonly reads?: readonly string[];
  /** Operations that are never sent, such as `POST /admin/*`. */
  readonly without?: readonly string[];
  /** Fields that differ by design: of all operations, as in `seen-time`, or of one, as in `GET /jobs/{id} worker`. */
  readonly ignore?: readonly string[];
  /** Intended outcomes of races, as dtest prints them: `[PUT /a, DELETE /a] both succeeded`. A pair without an outcome is never raced. */
  readonly accept?: readonly string[];
  /** Headers of every request, including those of `ready`, `leader` and `setup`. Default: those of an `http` client. */
  readonly headers?: HttpHeaders;
}

const lists = ['reads', 'without', 'ignore', 'accept'];

export const apiShape = shape(
  "a file such as './openapi.json', 'redis', or an object with such a `description`, a file of `examples`, and the lists `reads`, `without`, `ignore` and `accept`",
  isString,
  (value) =>
    isObject(value) &&
    isString(value.description) &&
    isString(value.examples ?? '') &&
    lists.every((name) => arrayOf(isString)(value[name] ?? [])),
);

export function expandApi(api: string | ApiDefinition): ApiDefinition {
  if (typeof api === 'string') return { description: api };
  assertKnown(
    Object.keys(api),
    ['description', 'examples', ...lists, 'headers'],
    'fields of `api`',
  );
  const malformed = api.accept?.find((entry) => !/^\[.+, .+\](?: .+)?$/.test(entry));
  if (malformed !== undefined) {
    throw new Error(
      `expected each entry of \`api.accept\` to begin with a pair of operations, as in "[PUT /a, DELETE /a] both succeeded", got "${malformed}"`,
    );
  }
  return api;
}
