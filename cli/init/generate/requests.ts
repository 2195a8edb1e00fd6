/* Turns examples of HTTP requests into the request templates of a client. */
import { type Json, isObject, tryParseJson } from '../../../core/json.ts';
import type { HttpExample } from '../sources/curl.ts';
import { insertPlaceholders, isRequestIdName, makeIdsUnique } from './placeholders.ts';

/** The request template of an operation, and the location of its example. */
export interface ClientRequest {
  readonly operation: string;
  readonly request: string;
  readonly from: string;
}

export interface InferredRequests {
  /** A read, a write, and possibly other operations. */
  readonly requests: readonly ClientRequest[];
  readonly headers: Readonly<Record<string, string>>;
  /** Whether an example shows the response to a read. */
  readonly showsResponse: boolean;
  /** The ports to which the write and the read connect. */
  readonly ports: readonly number[];
}

/** A place in a request that may hold the key or a value. */
interface Slot {
  readonly place: 'path' | 'query' | 'form' | 'json' | 'text';
  /** The position of a path segment, or the path of a field. */
  readonly path: readonly string[];
  readonly value: Json;
}

/** Bodies are JSON unless a header says otherwise. */
const contentTypes: Partial<Record<Slot['place'], string>> = {
  text: 'text/plain',
  form: 'application/x-www-form-urlencoded',
};

/** `key_name` */
const keyName = /^(?:key|k|name|id|key_?name)$/i;
/** `new_value` */
const valueName = /^(?:value|val|v|data|new_?value|new|to)$/i;
/** `expected` */
export const oldValueName = /from|old|expect|prev|current/i;
/** The first segment of a path that serves no data: `healthz` */
const administrative =
  /^(?:status|health\w*|ready\w*|metrics|stats|info|leader|join|leave|cluster|admin|debug|peers|members|nodes|raft|ping|state|logs?|snapshot|watch|batch)$/i;
/** `/internal/put` */
const internalPath = /\/_?(?:internal|replica\w*)\b/;
/** A field whose value names the operation: `op` */
const verbFieldName = /^(?:op|operation|action|command|cmd|type)$/i;
/** `v1` */
const versionSegment = /^(?:api|v\d)$/;
/** `value=5` */
const formBody = /^\w+=/;
/** A field that is the value even if it holds an object: `value` */
const wholeValueName = /^val(?:ue)?$/i;
/** A last segment of a path that is not the key: `get` */
const verbSegment = /^(?:get|read|put|set|write|del|delete|cas|all|keys|list)$/i;
/** `SET a 5` */
const writeCommand = /^(?:set|put) /i;
/** `prevIndex` */
const versionName = /version|index|rev/i;
/** `key=a` */
const parameter = /([^&=]+)=([^&]*)/g;
/** A string in a sample from OpenAPI: `"{bucket}"` */
const samplePlaceholder = /^"\{(\w+)\}"$/;

/** Infers the operations from a read and a write of one key. Returns null if there is no such pair. */
export function inferRequests(examples: readonly HttpExample[]): InferredRequests | null {
  const byOperation = Map.groupBy(examples, classifyExample);
  const pairs = (byOperation.get('write') ?? []).flatMap((write) =>
    (byOperation.get('read') ?? []).flatMap((read) => matchPair(read, write) ?? []),
  );
  const rank = ({ isSameKey, write }: Pair): number =>
    Number(isSameKey) + (internalPath.test(write.target) ? 0 : 2);
  const [pair] = pairs.toSorted((one, other) => rank(other) - rank(one));
  if (pair === undefined) return null;
  const { read, write, readRequest, writeRequest, key, value } = pair;
  const shown = findAnswer(read.response, key, value.value);
  // A service that takes the value in a JSON field usually returns it in the same field.
  const field = value.place === 'json' ? getName(value) : '';
  const answer = shown ?? (field === key ? '{key}' : null) ?? (field === 'value' ? field : null);
  const others = (['cas', 'delete'] as const).flatMap((operation) =>
    (byOperation.get(operation) ?? [])
      // No default workload needs it, and a README may show a route that does not exist.
      .filter(({ from }) => operation === 'cas' || !from.toLowerCase().includes('.md:'))
      .flatMap((example) => inferOther(operation, example, key))
      .slice(0, 1),
  );
  const headers = mergeHeaders(read, write);
  const stated = write.headers['content-type'];
  const contentType =
    stated === undefined || (value.place === 'json' && stated === 'application/json')
      ? contentTypes[value.place]
      : stated;
  return {
    requests: [
      {
        operation: 'read',
        request: `${makeIdsUnique(readRequest)}${answer === null ? '' : ` -> ${answer}`}`,
        from: read.from,
      },
      { operation: 'write', request: makeIdsUnique(writeRequest), from: write.from },
      ...others,
    ],
    headers: contentType === undefined ? headers : { ...headers, 'content-type': contentType },
    showsResponse: shown !== null,
    ports: [write.port ?? [], read.port ?? []].flat(),
  };
}

/** Infers the operations from two requests of any form, in which the same word is the key. */
export function inferRequestsFromText(examples: readonly HttpExample[]): InferredRequests | null {
  const format = ({ target, body }: HttpExample): string => `${target} ${body ?? ''}`.trim();
  const [write, read] = examples
    .slice(0, 2)
    .toSorted((one, other) => format(other).length - format(one).length);
  if (write === undefined || read === undefined) return null;
  const templates = insertPlaceholders(format(write), format(read));
  if (templates === null) return null;
  const isJson = tryParseJson(write.body ?? '{}') !== undefined;
  const type = write.headers['content-type'] ?? contentTypes.form ?? '';
  return {
    requests: [
      {
        operation: 'read',
        request: `${read.method} ${makeIdsUnique(templates.read)}`,
        from: read.from,
      },
      {
        operation: 'write',
        request: `${write.method} ${makeIdsUnique(templates.write)}`,
        from: write.from,
      },
    ],
    headers: { ...mergeHeaders(read, write), ...(isJson ? {} : { 'content-type': type }) },
    showsResponse: false,
    ports: [write.port ?? [], read.port ?? []].flat(),
  };
}

function mergeHeaders(read: HttpExample, write: HttpExample): Readonly<Record<string, string>> {
  const { 'content-type': _type, ...headers } = { ...read.headers, ...write.headers };
  return Object.fromEntries(
    Object.entries(headers).map(([name, value]) => [
      name,
      isRequestIdName(name) ? '{unique}' : value,
    ]),
  );
}

function classifyExample(example: HttpExample): 'read' | 'write' | 'cas' | 'delete' | 'other' {
  const { method } = example;
  const slots = listSlots(example);
  const segments = slots.filter(({ place }) => place === 'path');
  const verbs = [...segments, ...slots.filter((slot) => verbFieldName.test(getName(slot)))];
  const texts = verbs.map(({ value }) => toText(value).toLowerCase());
  const says = (...words: readonly string[]): boolean => words.some((word) => texts.includes(word));
  if (says('cas', 'swap') || texts.some((text) => text.startsWith('compare'))) return 'cas';
  if (method === 'DELETE' || says('del', 'delete', 'remove')) return 'delete';
  if (says('put', 'set', 'write')) return 'write';
  if (says('get', 'read', 'query', 'fetch', 'lookup')) return 'read';
  const first = segments.find(({ value }) => !versionSegment.test(toText(value)));
  if (
    administrative.test(toText(first?.value ?? '')) ||
    says('append') ||
    texts.some((text) => text.startsWith('incr'))
  )
    return 'other';
  return method === 'GET' ? 'read' : 'write';
}

function listSlots({ target, body }: HttpExample): readonly Slot[] {
  const [path = '', query = ''] = target.split('?');
  const segments = path
    .split('/')
    .map((value, at): Slot => ({ place: 'path', path: [String(at)], value }));
  const parameters = (place: 'query' | 'form', text: string): readonly Slot[] =>
    [...new URLSearchParams(text)].map(([name, value]) => ({ place, path: [name], value }));
  const inUrl = [...segments.filter(({ value }) => value !== ''), ...parameters('query', query)];
  if (body === undefined) return inUrl;
  const json = tryParseJson(body);
  if (isObject(json)) return [...inUrl, ...listFields(json)];
  if (formBody.test(body)) return [...inUrl, ...parameters('form', body)];
  return [...inUrl, { place: json === undefined ? 'text' : 'json', path: [], value: json ?? body }];
}

/** Lists the scalar fields of a JSON value. An object in a field such as `value` counts as one. */
function listFields(value: Json, path: readonly string[] = []): readonly Slot[] {
  const isValue = wholeValueName.test(path.at(-1) ?? '');
  if (!isObject(value) || isValue) return [{ place: 'json', path, value }];
  return Object.entries(value).flatMap(([name, inner = null]) =>
    listFields(inner, [...path, name]),
  );
}

function getName({ place, path }: Slot): string {
  return place === 'path' ? '' : (path.at(-1) ?? '');
}

function toText(value: Json): string {
  return typeof value === 'string' ? value : JSON.stringify(value);
}

/** The key is in a field with a name such as `key`, or else it is the last segment of the path. */
function findKey(slots: readonly Slot[]): Slot | undefined {
  const last = slots.findLast(({ place }) => place === 'path');
  const isVerb = verbSegment.test(toText(last?.value ?? ''));
  return slots.find((slot) => keyName.test(getName(slot))) ?? (isVerb ? undefined : last);
}

interface Pair {
  readonly read: HttpExample;
  readonly write: HttpExample;
  readonly readRequest: string;
  readonly writeRequest: string;
  /** The key in the example of the read. */
  readonly key: string;
  readonly value: Slot;
  readonly isSameKey: boolean;
}

function matchPair(read: HttpExample, write: HttpExample): Pair | null {
  const readKey = findKey(listSlots(read));
  if (readKey === undefined) return null;
  const key = toText(readKey.value);
  const slots = listSlots(write);
  const named = slots.find((slot) => ['key', 'k'].includes(getName(slot).toLowerCase()));
  const same = slots.findLast((slot) => toText(slot.value) === key);
  // In `{"apples": 5}`, the name of the field is the key.
  const field =
    named === undefined && same === undefined
      ? slots.find((slot) => getName(slot) === key)
      : undefined;
  // `GET /items` lists what `POST /items {"key": …}` adds.
  if (named !== undefined && same !== undefined && named.value !== same.value) return null;
  const writeKey = named ?? same;
  const value = field ?? (writeKey === undefined ? undefined : findValue(slots, writeKey));
  if (value === undefined || containsWord(value, key)) return null;
  const changes = new Map([[value, 'value']]);
  // A request may name the key both in its path and in its body.
  for (const slot of slots) {
    const isRepeated = writeKey !== undefined && slot !== value && slot.value === writeKey.value;
    if (
      slot === writeKey ||
      (isRepeated && slot === slots.findLast(({ place }) => place === 'path'))
    )
      changes.set(slot, 'key');
  }
  const writeRequest = formatRequest(write, changes);
  return {
    read,
    write,
    readRequest: formatRequest(read, new Map([[readKey, 'key']])),
    writeRequest:
      field === undefined
        ? writeRequest
        : field.place === 'json'
          ? writeRequest.replace(`${JSON.stringify(key)}:`, '"{key}":')
          : writeRequest.replace(`${key}={value}`, '{key}={value}'),
    key,
    value,
    isSameKey: same !== undefined || field !== undefined,
  };
}

/** In `{"command": "SET a 5"}`, the field is more than the value. */
function containsWord({ value }: Slot, key: string): boolean {
  return typeof value === 'string' && writeCommand.test(value) && value.includes(key);
}

function findValue(slots: readonly Slot[], key: Slot): Slot | undefined {
  const rest = slots.filter(
    (slot) =>
      slot !== key &&
      (slot.place !== 'path' || (key.place === 'path' && slots.indexOf(slot) > slots.indexOf(key))),
  );
  const inBody = rest.filter(({ place }) => place !== 'path' && place !== 'query');
  const candidates = inBody.length > 0 ? inBody : rest;
  return (
    rest.find((slot) => valueName.test(getName(slot))) ??
    // In a document that is stored under the key of the path, any field can hold the value.
    (candidates.length === 1 || key.place === 'path' ? candidates[0] : undefined)
  );
}

function inferOther(
  operation: 'cas' | 'delete',
  example: HttpExample,
  key: string,
): readonly ClientRequest[] {
  const slots = listSlots(example);
  const own =
    slots.findLast((slot) => toText(slot.value) === key) ??
    slots.find((slot) => getName(slot).toLowerCase() === 'key');
  if (own === undefined) return [];
  const changes = new Map([[own, 'key']]);
  if (operation === 'cas') {
    const from = slots.find(
      (slot) => oldValueName.test(getName(slot)) && !versionName.test(getName(slot)),
    );
    const to = slots.find((slot) => valueName.test(getName(slot)));
    if (from === undefined || to === undefined) return [];
    changes.set(from, 'from').set(to, 'to');
  }
  return [{ operation, request: formatRequest(example, changes), from: example.from }];
}

/** Formats an example with placeholders in the given slots. */
function formatRequest(example: HttpExample, changes: ReadonlyMap<Slot, string>): string {
  const findPlaceholder = (place: Slot['place'], path: readonly string[]): string | undefined => {
    const word = [...changes].find(
      ([slot]) => slot.place === place && slot.path.join('.') === path.join('.'),
    )?.[1];
    return word === undefined ? undefined : `{${word}}`;
  };
  const formatParameters = (place: 'query' | 'form', text: string): string =>
    text.replaceAll(
      parameter,
      (_, name: string, value: string) =>
        `${name}=${findPlaceholder(place, [name]) ?? escapeConstant(value)}`,
    );
  const formatJson = (value: Json, path: readonly string[]): string => {
    const placeholder = findPlaceholder('json', path);
    if (placeholder === '{key}' && typeof value === 'number') return '{numericKey}';
    if (placeholder !== undefined)
      return typeof value === 'string' ? `"${placeholder}"` : placeholder;
    if (!isObject(value)) return JSON.stringify(value).replace(samplePlaceholder, '"$1"');
    const fields = Object.entries(value).map(
      ([name, inner = null]) => `${JSON.stringify(name)}: ${formatJson(inner, [...path, name])}`,
    );
    return `{${fields.join(', ')}}`;
  };
  const { method, target, body } = example;
  const [path = '', query] = target.split('?');
  const segments = path
    .split('/')
    .map((segment, at) => findPlaceholder('path', [String(at)]) ?? escapeConstant(segment));
  const line = `${method} ${segments.join('/')}${query === undefined ? '' : `?${formatParameters('query', query)}`}`;
  if (body === undefined) return line;
  const json = tryParseJson(body);
  if (json !== undefined) return `${line} ${formatJson(json, [])}`;
  return `${line} ${findPlaceholder('text', []) ?? formatParameters('form', body)}`;
}

/** A parameter that is neither the key nor a value, such as `{bucket}`, becomes a constant. */
function escapeConstant(text: string): string {
  return text.replaceAll('{', '').replaceAll('}', '').replaceAll(' ', '%20');
}

/** Finds the path of the value in the response to a read. */
function findAnswer(response: Json | undefined, key: string, written: Json): string | null {
  if (!isObject(response)) return null;
  const fields = listFields(response).flatMap((slot) =>
    isObject(slot.value) && !isObject(written)
      ? listFields(slot.value).map((inner) => ({ ...inner, path: [...slot.path, ...inner.path] }))
      : [slot],
  );
  const field =
    fields.find((slot) => wholeValueName.test(getName(slot))) ??
    fields.find(({ value }) => toText(value) === toText(written));
  return field?.path.map((name) => (name === key ? '{key}' : name)).join('.') ?? null;
}
