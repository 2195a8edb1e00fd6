// Reads OpenAPI 2, 3.0 and 3.1. Of `servers`, only the path counts, so that every request goes to a node.
import { dirname } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { dereference } from '@apidevtools/json-schema-ref-parser';
import { parse } from 'yaml';
import type { Field, Shape } from '../../../core/api/description.ts';
import { containsPath } from '../../../core/host/contains-path.ts';
import { readTextFile } from '../../../core/host/text-file.ts';
import { type Json, type JsonObject, isObject, tryParseJson } from '../../../core/json.ts';
import { messageOf } from '../../../core/message-of.ts';
import {
  type HttpDescription,
  type HttpOperation,
  type RenderedRequest,
  describeRoute,
  fillUrl,
  findCollection,
  placeholder,
  toText,
} from './http-operation.ts';
import { SchemaShapes, toList } from './schema-shapes.ts';

const methods = ['get', 'put', 'post', 'patch', 'delete'];

/** Rejects with the place of the first thing that it cannot read. */
export async function readOpenApi(file: string): Promise<HttpDescription> {
  const document = await resolveReferences(file);
  if (!isObject(document.paths) || Object.keys(document.paths).length === 0)
    throw new Error('expected `paths` with at least one operation, found none');
  const context = { shapes: new SchemaShapes(), document, base: findBasePath(document) };
  const operations: HttpOperation[] = [];
  const omitted: { name: string; reason: string }[] = [];
  for (const [template, item] of Object.entries(document.paths)) {
    if (template.startsWith('x-')) continue;
    if (!template.startsWith('/') || !isObject(item))
      throw new Error(
        `paths → ${template}: expected a path that begins with /, with an object of methods`,
      );
    for (const method of methods.filter((each) => item[each] !== undefined)) {
      const route = { method: method.toUpperCase(), template, item };
      const name = `${route.method} ${template}`;
      try {
        operations.push(toOperation(route, item[method], context));
      } catch (error) {
        if (error instanceof UnsupportedBody) omitted.push({ name, reason: error.message });
        else throw new Error(`paths → ${template} → ${method}: ${messageOf(error)}`);
      }
    }
  }
  return { operations, omitted };
}

function parseDocument(text: string): Json {
  // The parser of YAML is slow for a large JSON file, but names the line of an error.
  return tryParseJson(text) ?? (parse(text, { merge: true, maxAliasCount: 10_000 }) as Json);
}

/** Follows references within the file, and to files in its directory. */
async function resolveReferences(file: string): Promise<JsonObject> {
  const document = parseDocument(readTextFile(file));
  const version = isObject(document) ? (document.openapi ?? document.swagger) : undefined;
  if (!isObject(document) || !/^[23]\b/.test(toText(version))) {
    throw new Error(
      'expected `openapi: 3.x` or `swagger: "2.0"` at its top; a file of example requests must end in .http',
    );
  }
  const directory = dirname(file);
  const local = {
    order: 1,
    canRead: true,
    read({ url }: { readonly url: string }): string {
      const target = new URL(url, pathToFileURL(file));
      if (target.protocol === 'file:' && containsPath(directory, fileURLToPath(target)))
        return JSON.stringify(parseDocument(readTextFile(fileURLToPath(target))));
      throw new Error(
        `expected a $ref to a file in ${directory}, got ${url}; copy that file there`,
      );
    },
  };
  const resolve = { file: false, http: false, local } as const;
  return dereference<JsonObject>(file, document as object, { resolve });
}

function findBasePath({ basePath, servers }: JsonObject): string {
  const [server] = toList(servers).filter(isObject);
  const variables = isObject(server?.variables) ? server.variables : {};
  const url = toText(basePath ?? server?.url ?? '').replaceAll(placeholder, (_, name: string) => {
    const variable = variables[name];
    return isObject(variable) ? toText(variable.default) : '';
  });
  const path = url.replace(/^[^/]*\/\/[^/]*/, '').replace(/\/$/, '');
  return path.startsWith('/') ? path : '';
}

class UnsupportedBody extends Error {}

interface Route {
  readonly method: string;
  readonly template: string;
  readonly item: JsonObject;
}

interface Context {
  readonly shapes: SchemaShapes;
  readonly document: JsonObject;
  readonly base: string;
}

function toOperation(route: Route, given: Json | undefined, context: Context): HttpOperation {
  const { method, template, item } = route;
  if (!isObject(given)) throw new Error(`expected an object, got ${toText(given)}`);
  const parameters = listParameters(item, given);
  const inUrl = (place: string): Field => {
    const own = parameters.filter((each) => each.in === place);
    const fields = own.map((each) => toField(each, context));
    return { name: place, presence: 'required', shape: { kind: 'record', fields } };
  };
  const names = [...template.matchAll(placeholder)].map(([, name = '']) => name);
  const path = names.map((name): Field => {
    const parameter = parameters.find((each) => each.in === 'path' && each.name === name);
    const field = toField({ type: 'string', ...parameter, name, required: true }, context);
    return { ...field, shape: toName(field.shape), context: findCollection(template, name) };
  });
  const body = findBody(given, parameters, context);
  const fields: Field[] = [
    { name: 'params', presence: 'required', shape: { kind: 'record', fields: path } },
    inUrl('query'),
    inUrl('header'),
    ...(body === undefined
      ? []
      : [{ name: 'body', presence: 'required', shape: body.shape } as const]),
  ];
  const [tag] = toList(given.tags);
  return {
    name: `${method} ${template}`,
    ...describeRoute(method, template),
    ...(typeof tag === 'string' && { group: tag }),
    shape: { kind: 'record', fields },
    render: (args) => render({ ...route, template: context.base + template }, args, body?.type),
  };
}

/** Those of the operation replace those of its path. Optional headers only change how it is served. */
function listParameters(item: JsonObject, operation: JsonObject): JsonObject[] {
  const byKey = new Map<string, JsonObject>();
  for (const each of [...toList(item.parameters), ...toList(operation.parameters)]) {
    if (!isObject(each) || typeof each.name !== 'string' || typeof each.in !== 'string')
      throw new Error('expected each of its `parameters` to have `name` and `in`');
    if (each.in !== 'header' || each.required === true) byKey.set(`${each.in} ${each.name}`, each);
  }
  return [...byKey.values()];
}

function toField(parameter: JsonObject, { shapes }: Context): Field {
  const { name, schema = parameter, required, example } = parameter;
  const described = example !== undefined && isObject(schema) ? { ...schema, example } : schema;
  return shapes.toField(toText(name), described, required === true);
}

/** An empty segment or a symbol would lead to another route. */
function toName(shape: Shape): Shape {
  return shape.kind === 'leaf' && shape.type === 'string' ? { ...shape, type: 'name' } : shape;
}

const formType = 'application/x-www-form-urlencoded';
const bodyTypes = [
  /[/+]json\b|^\*\/\*$/,
  /^application\/x-www-form-urlencoded/,
  /^text\/|octet-stream/,
];

function findBody(
  operation: JsonObject,
  parameters: readonly JsonObject[],
  context: Context,
): { readonly type: string; readonly shape: Shape } | undefined {
  const { shapes, document } = context;
  const form = parameters.filter((each) => each.in === 'formData');
  if (form.some(({ type }) => type === 'file')) throw new UnsupportedBody('it uploads a file');
  if (form.length > 0) {
    const fields = form.map((each) => toField(each, context));
    return { type: formType, shape: { kind: 'record', fields } };
  }
  const parameter = parameters.find((each) => each.in === 'body');
  const { requestBody, consumes = document.consumes } = operation;
  const content = isObject(requestBody) && isObject(requestBody.content) ? requestBody.content : {};
  const offered =
    parameter === undefined
      ? Object.keys(content)
      : [...toList(consumes).map(toText), 'application/json'];
  if (offered.length === 0) return undefined;
  const [type] = bodyTypes.flatMap((pattern) => offered.filter((each) => pattern.test(each)));
  if (type === undefined) throw new UnsupportedBody('its body is no JSON, form or text');
  const { schema } = parameter ?? (isObject(content[type]) ? content[type] : {});
  return {
    type: type === '*/*' ? 'application/json' : type,
    shape: shapes.toShape(schema),
  };
}

function render(
  { method, template }: Route,
  args: Json,
  type: string | undefined,
): RenderedRequest {
  const { params, query, header, body } = args as Readonly<Record<string, JsonObject | undefined>>;
  const search = encodeForm(query);
  const headers = Object.entries(header ?? {}).map(
    ([name, value]) => [name, encodeURIComponent(toText(value))] as const,
  );
  const encode = (): string => {
    if (type?.startsWith(formType) === true) return encodeForm(body);
    return type?.includes('json') === true ? JSON.stringify(body) : toText(body);
  };
  return {
    method,
    path: fillUrl(template, (name) => params?.[name]) + (search === '' ? '' : `?${search}`),
    body: type === undefined ? undefined : encode(),
    headers: {
      ...Object.fromEntries(headers),
      ...(type !== undefined && { 'content-type': type }),
    },
  };
}

function encodeForm(fields: JsonObject = {}): string {
  const pairs = Object.entries(fields).flatMap(([name, value]) =>
    (Array.isArray(value) ? toList(value) : [value]).map((each) => [name, toText(each)]),
  );
  return new URLSearchParams(pairs).toString();
}
