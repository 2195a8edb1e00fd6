// Reads OpenAPI 2 and 3. Of `servers`, only the path counts, so that every request goes to a node.
import type { Field, Shape } from '../../../core/api/description.ts';
import { type Json, type JsonObject, isObject, tryParseJson } from '../../../core/json.ts';
import type { Documents } from './documents.ts';
import {
  type HttpDescription,
  type HttpOperation,
  type Reading,
  type RenderedRequest,
  UnsupportedRequest,
  collectOperations,
  describeRoute,
  entityTag,
  findCollection,
  placeholder,
  splitPath,
  toList,
  toText,
} from './http-operation.ts';
import { formatHeader, formatSegment, listPairs } from './parameter-styles.ts';
import { SchemaShapes, listQuotedIn } from './schema-shapes.ts';

const methods = ['get', 'query', 'put', 'post', 'patch', 'delete'];

interface Context {
  readonly documents: Documents;
  readonly shapes: SchemaShapes;
  readonly document: JsonObject;
}

interface Route {
  readonly method: string;
  readonly template: string;
  readonly item: JsonObject;
}

interface Body {
  readonly type: string;
  readonly shape: Shape;
  /** The styles of the fields of a form, by name. */
  readonly encoding?: Json | undefined;
}

/** Throws if no operation can be read. */
export function readOpenApi(documents: Documents): HttpDescription {
  const document = documents.root;
  if (!isObject(document) || !/^[23]\b/.test(toText(document.openapi ?? document.swagger))) {
    throw new Error(
      'expected `openapi: 3.x` or `swagger: "2.0"` at its top; a file of example requests must end in .http',
    );
  }
  const paths = documents.follow(document.paths);
  if (!isObject(paths) || Object.keys(paths).length === 0)
    throw new Error('expected `paths` with at least one operation, found none');
  const context = { documents, shapes: new SchemaShapes(documents), document };
  return collectOperations(
    Object.entries(paths)
      .filter(([template]) => !template.startsWith('x-'))
      .flatMap(([template, item]) => listReadings(template, item, context)),
  );
}

function listReadings(template: string, given: Json | undefined, context: Context): Reading[] {
  const place = `paths → ${template}`;
  try {
    const target = context.documents.follow(given);
    if (!template.startsWith('/') || !isObject(target) || !isObject(given))
      throw new Error('expected a path that begins with /, with an object of methods');
    const item = { ...target, ...given };
    return methods
      .filter((method) => item[method] !== undefined)
      .map((method) => ({
        name: `${method.toUpperCase()} ${template}`,
        place: `${place} → ${method}`,
        read: () => toOperation({ method: method.toUpperCase(), template, item }, context),
      }));
  } catch (error) {
    const read = (): never => {
      throw error;
    };
    return [{ name: template, place, read }];
  }
}

function toOperation(route: Route, context: Context): HttpOperation {
  const { method, template, item } = route;
  const { documents, document } = context;
  const given = documents.follow(item[method.toLowerCase()]);
  if (!isObject(given)) throw new Error(`expected an object, got ${toText(given)}`);
  const parameters = listParameters(item, given, documents).filter((each) => isSent(each, method));
  const toRecord = (place: string): Field => {
    const own = parameters.filter((each) => each.in === place);
    const fields = own.map((each) => toField(each, context));
    return { name: place, presence: 'required', shape: { kind: 'record', fields } };
  };
  const names = [...template.matchAll(placeholder)].map(([, name = '']) => name);
  const path = names.map((name): Field => {
    const parameter = parameters.find((each) => each.in === 'path' && each.name === name);
    const field = toField({ type: 'string', ...parameter, name, required: true }, context);
    const shape = toName(field.shape, mayNameRoot(route, name, context));
    return { ...field, shape, context: findCollection(template, name) };
  });
  const body = findBody(given, parameters, context);
  const fields: Field[] = [
    { name: 'params', presence: 'required', shape: { kind: 'record', fields: path } },
    ...['query', 'header'].map(toRecord),
    ...(parameters.some((each) => each.in === 'cookie') ? [toRecord('cookie')] : []),
    ...(body === undefined
      ? []
      : [{ name: 'body', presence: 'required', shape: body.shape } as const]),
  ];
  const [tag] = toList(given.tags);
  const base = findBasePath([given, item, document].find(hasServers) ?? document);
  return {
    name: `${method} ${template}`,
    ...describeRoute(method, template),
    basePath: splitPath(base),
    ...(typeof tag === 'string' && { group: tag }),
    shape: { kind: 'record', fields },
    render: (args) => render({ ...route, template: base + template }, args, parameters, body),
  };
}

function hasServers({ servers }: JsonObject): boolean {
  return toList(servers).length > 0;
}

/** A scheme and a host, or a host that a port or a top-level domain tells from a relative path. */
const origin = /^[^/]*\/\/[^/]*|^(?:localhost|[^/]*(?::\d+|\.[a-z]{2,}))(?=\/|$)/i;

function findBasePath({ basePath, servers }: JsonObject): string {
  const [server] = toList(servers).filter(isObject);
  const variables = isObject(server?.variables) ? server.variables : {};
  const url = toText(basePath ?? server?.url ?? '').replaceAll(placeholder, (_, name: string) => {
    const variable = variables[name];
    return isObject(variable) ? toText(variable.default) : '';
  });
  const segments = url.replace(origin, '').split('/');
  return segments.flatMap((each) => (/^\.{0,2}$/.test(each) ? [] : `/${each}`)).join('');
}

/** Those of the operation replace those of its path. */
function listParameters(
  item: JsonObject,
  operation: JsonObject,
  documents: Documents,
): JsonObject[] {
  const byKey = new Map<string, JsonObject>();
  for (const given of [item, operation].flatMap((each) =>
    toList(documents.follow(each.parameters)),
  )) {
    const each = documents.follow(given);
    if (!isObject(each) || typeof each.name !== 'string' || typeof each.in !== 'string')
      throw new Error('expected each of its `parameters` to have `name` and `in`');
    byKey.set(`${each.in} ${each.name}`, each);
  }
  return [...byKey.values()];
}

/** Optional headers and cookies only change how a request is served, apart from the conditions of a write. */
function isSent(parameter: JsonObject, method: string): boolean {
  if (!['header', 'cookie'].includes(toText(parameter.in)) || parameter.required === true)
    return true;
  return findCondition(parameter) !== undefined && !describeRoute(method, '').isRead;
}

/** Returns the values of a header that makes a request conditional (RFC 9110, 13.1). */
function findCondition({ name, in: place }: JsonObject): Shape | undefined {
  const header = place === 'header' ? toText(name).toLowerCase() : '';
  if (header === 'if-match') return entityTag;
  return header === 'if-none-match' ? { kind: 'constant', values: ['*'] } : undefined;
}

function toField(parameter: JsonObject, { shapes, documents }: Context): Field {
  const { name, required, content } = parameter;
  const condition = findCondition(parameter);
  if (condition !== undefined)
    return {
      name: toText(name),
      shape: condition,
      presence: required === true ? 'required' : 'usual',
    };
  const [media = parameter] = Object.values(isObject(content) ? content : {}).filter(isObject);
  const shape = shapes.toShape(media.schema ?? parameter, listExamples(media, documents));
  const isBare = shape.kind === 'leaf' && shape.type === 'string' && shape.examples?.length === 0;
  const described = isBare ? { ...shape, examples: listQuotedIn(parameter) } : shape;
  return shapes.toField(toText(name), described, required === true);
}

/** Lists the examples of a parameter or a media type. One that has only an `externalValue` is not fetched. */
function listExamples({ example, examples }: JsonObject, documents: Documents): Json[] {
  const named = Object.values(isObject(examples) ? examples : {})
    .map((each) => documents.follow(each))
    .filter(isObject);
  return [example, ...named.map(({ value, dataValue }) => dataValue ?? value)].filter(
    (each) => each !== undefined,
  );
}

/** An empty segment or a symbol would usually lead to another route. */
function toName(shape: Shape, mayBeEmpty: boolean): Shape {
  if (shape.kind !== 'leaf' || shape.type !== 'string') return shape;
  return {
    ...shape,
    type: 'name',
    examples: [...(shape.examples ?? []), ...(mayBeEmpty ? [''] : [])],
  };
}

/** `POST /folders/{path}` may create the child of an object in a tree, whose root has the empty path. */
function mayNameRoot(
  { method, template }: Route,
  name: string,
  { document, documents }: Context,
): boolean {
  const ending = `/{${name}}`;
  if (method !== 'POST' || !template.endsWith(ending)) return false;
  const paths = documents.follow(document.paths) as JsonObject;
  const parent = template.slice(0, -ending.length);
  return [paths[parent], paths[`${parent}/`]].every(
    (item) => !isObject(item) || item.post === undefined,
  );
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
): Body | undefined {
  const { shapes, document, documents } = context;
  const form = parameters.filter((each) => each.in === 'formData');
  if (form.some(({ type }) => type === 'file')) throw new UnsupportedRequest('it uploads a file');
  if (form.length > 0) {
    const fields = form.map((each) => toField(each, context));
    const encoding = Object.fromEntries(form.map((each) => [toText(each.name), each]));
    return { type: formType, shape: { kind: 'record', fields }, encoding };
  }
  const parameter = parameters.find((each) => each.in === 'body');
  const { consumes = document.consumes } = operation;
  const requestBody = documents.follow(operation.requestBody);
  const content = isObject(requestBody) && isObject(requestBody.content) ? requestBody.content : {};
  const offered =
    parameter === undefined
      ? Object.keys(content)
      : [...toList(consumes).map(toText), 'application/json'];
  if (offered.length === 0) return undefined;
  const [range] = bodyTypes.flatMap((pattern) => offered.filter((each) => pattern.test(each)));
  if (range === undefined) throw new UnsupportedRequest('its body is no JSON, form or text');
  const ofRange = range.startsWith('text/') ? 'text/plain' : 'application/json';
  const type = range.includes('*') ? ofRange : range;
  const given = parameter ?? documents.follow(content[range]);
  const media = isObject(given) ? given : {};
  // Many descriptions have the text of a JSON document as its example.
  const examples = listExamples(media, documents).map((each) =>
    type.includes('json') && typeof each === 'string' && /^\s*[{[]/.test(each)
      ? (tryParseJson(each) ?? each)
      : each,
  );
  const shape = type.includes('json')
    ? shapes.toDocumentShape(media.schema, examples)
    : shapes.toShape(media.schema, examples);
  return { type, shape, encoding: media.encoding };
}

function render(
  { method, template }: Route,
  args: Json,
  parameters: readonly JsonObject[],
  body: Body | undefined,
): RenderedRequest {
  const parts = args as Readonly<Record<string, JsonObject | undefined>>;
  const find = (place: string, name: string): JsonObject =>
    parameters.find((each) => each.in === place && each.name === name) ?? {};
  const listPairsIn = (place: string): string[] =>
    Object.entries(parts[place] ?? {}).flatMap(([name, value]) =>
      listPairs(name, value, find(place, name)),
    );
  const path = template.replaceAll(placeholder, (_, name: string) =>
    formatSegment(name, parts.params?.[name], find('path', name)),
  );
  const search = listPairsIn('query').join('&');
  const cookie = listPairsIn('cookie').join('; ');
  const headers = Object.entries(parts.header ?? {}).map(
    ([name, value]) => [name, formatHeader(value, find('header', name))] as const,
  );
  return {
    method,
    path: search === '' ? path : `${path}?${search}`,
    body: body && encodeBody(parts.body, body),
    headers: {
      ...Object.fromEntries(headers),
      ...(cookie !== '' && { cookie }),
      ...(body !== undefined && { 'content-type': body.type }),
    },
  };
}

function encodeBody(value: Json | undefined, { type, encoding }: Body): string {
  if (type.includes('json')) return JSON.stringify(value);
  if (!type.startsWith(formType) || !isObject(value)) return toText(value);
  const pairs = Object.entries(value).flatMap(([name, part]) => {
    const style = isObject(encoding) ? encoding[name] : undefined;
    // Unless the description gives it a style, an object in a form is JSON.
    const hasStyle = isObject(style) && (style.style ?? style.explode) !== undefined;
    const field = isObject(part) && !hasStyle ? toText(part) : part;
    return listPairs(name, field, isObject(style) ? style : {});
  });
  return pairs.join('&');
}
