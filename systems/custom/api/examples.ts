// Turns the example requests of a `.http` file into operations, whose values dtest varies.
import { dirname, resolve } from 'node:path';
import type { Field, Leaf, Shape } from '../../../core/api/description.ts';
import { containsPath } from '../../../core/host/contains-path.ts';
import { readTextFile } from '../../../core/host/text-file.ts';
import { type Json, type JsonObject, isObject, tryParseJson } from '../../../core/json.ts';
import { discoverEvidentSecrets, discoverInHeaders } from '../../../core/secrets/discover.ts';
import { isSecretHeader, isSecretName } from '../../../core/secrets/positions.ts';
import { type Example, findTarget, parseHttpFile } from './http-file.ts';
import {
  type HttpDescription,
  type HttpOperation,
  type Reading,
  UnsupportedRequest,
  collectOperations,
  describeRoute,
  encodeComponent,
  entityTag,
  fillUrl,
  findCollection,
  placeholder,
  toList,
  toText,
} from './http-operation.ts';
import { type Variables, secretMark } from './http-variables.ts';

interface Context {
  readonly file: string;
  readonly directories: readonly string[];
  readonly examples: readonly Example[];
  readonly variables: Variables;
}

const sentMethods = ['GET', 'QUERY', 'PUT', 'POST', 'PATCH', 'DELETE'];
const uuid = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/gi;
/** A number or a UUID as a segment of a path. A number at the beginning, or after `api`, is a version. */
const literalIdentifier = new RegExp(
  String.raw`(?<=^[^?]+/)(?<!/api/)(?:\d+|${uuid.source})(?=[/?]|$)`,
  'gi',
);
/** The text that stands for a placeholder outside quotes in JSON. */
const barePlaceholder = /^\{\{([\w.~*-]+)\}\}$/;
const anyName: Leaf = { kind: 'leaf', type: 'name' };

/** A body may come from a file in `directories`. Throws if no request can be read. */
export function readExamples(file: string, directories: readonly string[]): HttpDescription {
  const context = { file, directories, ...parseHttpFile(readTextFile(file)) };
  if (context.examples.length === 0)
    throw new Error('expected requests such as PUT /items/{name} {"size": 1}, found none');
  const counts = new Map<string, number>();
  const readings = context.examples.map((example): Reading => {
    const { line, method, url } = example;
    const target = readTarget(url, context.variables);
    const route = target === undefined ? `the request in line ${line}` : `${method} ${target}`;
    const count = (counts.get(route) ?? 0) + 1;
    counts.set(route, count);
    const name = count === 1 ? route : `${route} #${count}`;
    return { name, place: `line ${line}`, read: () => toOperation(example, name, context) };
  });
  return collectOperations(readings);
}

function toOperation(example: Example, name: string, context: Context): HttpOperation {
  const { method = '', url, problem } = example;
  const { variables } = context;
  if (problem !== undefined) throw new Error(problem);
  if (!sentMethods.includes(method)) throw new UnsupportedRequest(`dtest sends no ${method}`);
  const target = readTarget(url, variables);
  if (target === undefined) throw new Error('expected a URL, or a path that begins with /');
  const { headers, openHeaders } = readHeaders(example, variables);
  const text = hideInBody(readBody(example, context), variables);
  const { json, numbers } = parseBody(text);
  // An identifier from the author's database names nothing here.
  const literals: Record<string, string> = {};
  const template = target.replaceAll(literalIdentifier, (value, at: number) => {
    literals[`id${at}`] = value;
    return `{id${at}}`;
  });
  const names = new Set(listPlaceholders([template, text, ...Object.values(headers)].join(' ')));
  const entityTags = listPlaceholders(headers['if-match'] ?? '');
  const placeholders = [...names].map((each): Field => {
    const literal = literals[each];
    if (entityTags.includes(each)) return { name: each, presence: 'required', shape: entityTag };
    const usual: Leaf = numbers.has(each) ? { kind: 'leaf', type: 'integer' } : anyName;
    return {
      name: each,
      presence: 'required',
      shape:
        literal === undefined
          ? (variables.generated.get(each) ?? usual)
          : { ...anyName, examples: [literal] },
      context: findCollection(template, each) ?? findSourceCollection(each, context),
    };
  });
  const fields: Field[] = [
    { name: 'params', presence: 'required', shape: { kind: 'record', fields: placeholders } },
    {
      name: 'body',
      presence: 'required',
      shape: isMultipart(headers) ? { kind: 'constant', values: [text] } : toShape(json ?? text),
    },
  ];
  return {
    name,
    ...describeRoute(method, template),
    shape: { kind: 'record', fields: text === '' ? fields.slice(0, 1) : fields },
    openHeaders,
    render(args) {
      const { params, body } = args as { readonly params: JsonObject; readonly body?: Json };
      const filled = body === undefined ? undefined : fillBody(body, params);
      const encoded =
        json === undefined
          ? variables.reveal(toText(filled))
          : variables.reveal(JSON.stringify(filled), (value) => JSON.stringify(value).slice(1, -1));
      const path = fillUrl(variables.reveal(template), (each) => params[each] ?? literals[each]);
      return {
        method,
        path: path.replaceAll(/[^!-~]+/g, encodeComponent),
        headers: fillHeaders(headers, params),
        body: body === undefined ? undefined : encoded,
      };
    },
  };
}

/** Returns the path and the query of a URL, with marks for their secrets. */
function readTarget(url: string, variables: Variables): string | undefined {
  discoverEvidentSecrets(url);
  const target = findTarget(url);
  return target === undefined ? undefined : variables.hide(target, literalIdentifier);
}

function hideInBody(body: string, variables: Variables): string {
  const decode = (written: string): string => toText(tryParseJson(`"${written}"`) ?? written);
  return variables.hide(body, uuid, parseBody(body).json === undefined ? String : decode);
}

function listPlaceholders(text: string): string[] {
  return [...text.matchAll(placeholder)].map(([, name = '']) => name);
}

/** Returns the collection of the request whose answer a placeholder stands for. */
function findSourceCollection(name: string, { examples, variables }: Context): string | undefined {
  const source = variables.sources.get(name);
  const { url } = examples.find(({ label }) => label !== undefined && label === source) ?? {};
  const { path } = describeRoute('', readTarget(url ?? '', variables) ?? '');
  return path.findLast((segment) => !segment.includes('{}'));
}

/** dtest invents no credential, so a header that may be one, or whose variable has no value, is left to `api.headers`. */
function readHeaders(
  example: Example,
  variables: Variables,
): { readonly headers: Record<string, string>; readonly openHeaders: readonly string[] } {
  const canFill = (header: string, name: string): boolean =>
    variables.generated.has(name) ||
    header === 'if-match' ||
    !(variables.unset.has(name) || isSecretHeader(header, '') || isSecretName(name));
  const { open = [], known = [] } = Object.groupBy(
    Object.entries(example.headers),
    ([header, value]) =>
      listPlaceholders(value).every((each) => canFill(header, each)) ? 'known' : 'open',
  );
  const headers = Object.fromEntries(known.map(([name, value]) => [name, variables.reveal(value)]));
  discoverInHeaders(headers);
  return { headers, openHeaders: open.map(([name]) => name) };
}

function readBody({ line, headers, body }: Example, context: Context): string {
  const { file, directories, variables } = context;
  const type = headers['content-type'] ?? '';
  if (headers['x-request-type'] !== undefined) throw new UnsupportedRequest('it is GraphQL');
  const lines = body.map((each) => {
    const [, name] = /^<(?:@\w*)?\s+(\S.*)$/.exec(each) ?? [];
    if (name === undefined) return each;
    if (isMultipart(headers)) throw new UnsupportedRequest('it uploads a file');
    const path = resolve(dirname(file), name);
    if (!directories.some((directory) => containsPath(directory, path)))
      throw new Error(`expected the file of its body in ${directories[0] ?? ''}; copy it there`);
    return variables.expand(readTextFile(path), line);
  });
  const text = lines.join(isMultipart(headers) ? '\r\n' : '\n').trim();
  return type.includes('x-www-form-urlencoded')
    ? text.replaceAll(/\s*\n\s*/g, '').replaceAll(/\s*([=&])\s*/g, '$1')
    : text;
}

function isMultipart(headers: Example['headers']): boolean {
  return /^multipart\//i.test(headers['content-type'] ?? '');
}

/** `numbers` has the placeholders that are outside quotes. */
function parseBody(text: string): {
  readonly json: Json | undefined;
  readonly numbers: Set<string>;
} {
  const numbers = new Set<string>();
  if (!/^(?:\{\s*["}]|\[)/.test(text)) return { json: tryParseJson(text), numbers };
  const quoted = text.replaceAll(/"(?:[^"\\]|\\.)*"|\{([\w.~*-]+)\}/g, (whole, name?: string) => {
    if (name === undefined) return whole;
    numbers.add(name);
    return `"{${whole}}"`;
  });
  const json = tryParseJson(quoted);
  if (json === undefined && /^(?:\{\s*"|\[\s*[{"])/.test(text))
    throw new Error('expected its body to be JSON');
  return { json, numbers };
}

function toShape(value: Json): Shape {
  if (isFixed(value)) return { kind: 'constant', values: [value] };
  if (Array.isArray(value)) {
    const options = toList(value).map(toShape);
    return { kind: 'list', item: { kind: 'choice', options }, minItems: 0 };
  }
  if (isObject(value)) {
    const fields = Object.entries(value).map(([key, part = null]): Field => {
      const shape = toShape(part);
      return { name: key, shape, presence: shape.kind === 'constant' ? 'required' : 'usual' };
    });
    return { kind: 'record', fields };
  }
  const ofNumber = Number.isInteger(value) ? 'integer' : 'number';
  const ofOther = typeof value === 'boolean' ? 'boolean' : 'string';
  return { kind: 'leaf', type: typeof value === 'number' ? ofNumber : ofOther, examples: [value] };
}

/** A text with a placeholder or a secret stays as the user wrote it. */
function isFixed(value: Json): boolean {
  if (value === null) return true;
  if (typeof value === 'string')
    return [placeholder, secretMark].some((each) => value.search(each) >= 0);
  return Array.isArray(value) && value.length === 0;
}

function fillHeaders(headers: Example['headers'], params: JsonObject): Record<string, string> {
  const fill = (whole: string, name: string): string =>
    toText(params[name] ?? whole).replaceAll(/[^ -~]+/g, encodeComponent);
  return Object.fromEntries(
    Object.entries(headers).map(([name, value]) => [name, value.replaceAll(placeholder, fill)]),
  );
}

function fillBody(value: Json | undefined, params: JsonObject): Json {
  if (typeof value === 'string') {
    const [, bare] = barePlaceholder.exec(value) ?? [];
    if (bare !== undefined) return params[bare] ?? null;
    return value.replaceAll(placeholder, (whole, name: string) => toText(params[name] ?? whole));
  }
  if (Array.isArray(value)) return toList(value).map((each) => fillBody(each, params));
  if (!isObject(value)) return value ?? null;
  return Object.fromEntries(
    Object.entries(value).map(([key, part]) => [key, fillBody(part, params)]),
  );
}
