import { isLargeInteger, toRawNumber } from '../../../core/exact-json.ts';
import { isLongText } from '../../../core/history/long-text.ts';
import type { Json } from '../../../core/json.ts';
import { assertKnown } from '../../../core/options/nearest.ts';
import { discoverInHeaders, discoverSecrets } from '../../../core/secrets/discover.ts';
import { discoverInRequest } from '../../../core/secrets/origins.ts';
import { type ResponseRules, ruleNames, substituteKey, validateRules } from './response-rules.ts';
import type { HttpHeaders } from './http-headers.ts';
import { type JsonCodec, createJsonCodec } from './json-codec.ts';

type Method = 'GET' | 'PUT' | 'POST' | 'PATCH' | 'DELETE';

/**
 * A request template: `PUT /kv/{key} {"value": {value}} -> path.in.response`. With `-> path if
 * other.path`, there is a value only if the other field is true. `-> /Value: (.+)/` finds it in text.
 */
export type HttpRequest = `${Method} /${string}`;

/** A request with conditions that apply to this operation only. */
export interface HttpOperation extends ResponseRules<number> {
  readonly request: HttpRequest;
  /** Headers of this operation, in addition to those of the client. Default: none. */
  readonly headers?: HttpHeaders;
}

/** Options of `http`. Its conditions apply to every operation. */
export interface HttpOptions extends ResponseRules<number> {
  /**
   * Statuses, besides 4xx, after which the operation never takes effect. `fail` is the general
   * form. Default: none.
   */
  readonly notDone?: readonly number[];
  /**
   * Headers sent with every request, including those of `ready`, `leader` and `setup`, but not after
   * a redirect to a server outside the cluster. A function computes them for each request, for
   * example to sign it. Default: none.
   */
  readonly headers?: HttpHeaders;
}

/** A declarative HTTP client. */
export interface HttpClient {
  readonly kind: 'http';
  readonly requests: Readonly<Record<string, ParsedRequest>>;
  readonly operationHeaders: Readonly<Record<string, HttpHeaders>>;
  readonly options: HttpOptions;
}

/** The common operations. A workload may use others. */
type HttpRequests = Readonly<
  Partial<
    Record<
      'read' | 'write' | 'cas' | 'append' | 'add' | 'increment' | 'delete' | (string & {}),
      HttpRequest | HttpOperation
    >
  >
>;

/** Defines a client by one request per operation. Throws on an invalid request or condition. */
export function http(requests: HttpRequests, options: HttpOptions = {}): HttpClient {
  assertKnown(Object.keys(options), [...ruleNames, 'notDone', 'headers'], 'options of http');
  validateRules(options, validateHttpStatus);
  const parse = isTextBody(options.headers) ? parseTextRequest : parseRequest;
  const operations: Record<string, Omit<HttpOperation, 'headers'>> = {};
  const operationHeaders: Record<string, HttpHeaders> = {};
  for (const [name, given] of Object.entries(requests)) {
    if (given === undefined) continue;
    const { headers = {}, ...operation } = typeof given === 'string' ? { request: given } : given;
    operations[name] = operation;
    operationHeaders[name] = headers;
  }
  const parsed = parseOperations(operations, parse, validateHttpStatus);
  for (const headers of [options.headers, ...Object.values(operationHeaders)]) {
    if (typeof headers !== 'function') discoverInHeaders(headers);
  }
  return { kind: 'http', requests: parsed, operationHeaders, options };
}

const textMediaType = /text\/plain|form-urlencoded/i;

function isTextBody(headers: HttpHeaders = {}): boolean {
  if (typeof headers === 'function') return false;
  return Object.entries(headers).some(
    ([name, value]) => name.toLowerCase() === 'content-type' && textMediaType.test(value),
  );
}

/** `{value}` is the whole body, or a whole field of a form, as in `v={value}&ttl=5`. */
const bareValue = /^(?:.*=)?\{value\}(?:&.*)?$/;
/** The start of a JSON array or object. A brace before a letter starts a placeholder instead. */
const jsonStart = /^(?:\[|\{\s*["\]}])/;

/** A service stores a value from a text or form body as a string. */
function parseTextRequest(text: string): ParsedRequest {
  const parsed = parseRequest(text);
  const { body = '' } = parsed;
  const request = { ...parsed, hasTextBody: !jsonStart.test(body) };
  const isPlainBody = request.hasTextBody && body.includes('{key}');
  if (isPlainBody) return { ...request, sendsStrings: true, isPlainBody };
  return bareValue.test(body) ? { ...request, sendsStrings: true } : request;
}

function validateHttpStatus(status: unknown, where: string): void {
  if (typeof status === 'number' && status >= 100 && status <= 999) return;
  const got = typeof status === 'string' ? `"${status}"` : String(status);
  throw new Error(
    `expected ${where} to be an HTTP status such as 503, a pattern such as { body: /not leader/ }, or a function, got ${got}`,
  );
}

/** Parses the operations of one HTTP or gRPC client. */
export function parseOperations(
  operations: Readonly<
    Record<string, string | (ResponseRules & { readonly request: string }) | undefined>
  >,
  parse: (text: string) => ParsedRequest,
  validateStatus: (status: unknown, where: string) => void,
): Readonly<Record<string, ParsedRequest>> {
  const parsed = Object.entries(operations).flatMap(([name, given]) => {
    if (given === undefined) return [];
    const operation = typeof given === 'string' ? { request: given } : given;
    assertKnown(Object.keys(operation), ['request', ...ruleNames], `fields of ${name}`);
    const { request, ...conditions } = operation;
    discoverSecrets(request, process.env);
    discoverInRequest(request, process.env);
    validateRules(conditions, (status, where) => validateStatus(status, `${where} of ${name}`));
    return [[name, { ...parse(request), conditions }] as const];
  });
  // A value that one request writes as a string is read as a string by the others.
  const names = parsed.map(([name]) => name);
  // A counter is never sent a value whose type it could keep, and stores such as Redis return text.
  const isCounter = names.includes('increment') && !names.includes('write');
  const sendsStrings = isCounter || parsed.some(([, request]) => request.sendsStrings);
  const codec = createJsonCodec();
  const mayRefuseWrites = parsed.some(
    ([name, { answers, conditions }]) =>
      name === 'write' && (answers.length > 0 || Object.keys(conditions).length > 0),
  );
  return Object.fromEntries(
    parsed.map(([name, request]) => [name, { ...request, sendsStrings, mayRefuseWrites, codec }]),
  );
}

export interface ParsedRequest {
  readonly method: string;
  readonly path: string;
  readonly body: string | undefined;
  /** The location of each value in the response. Empty if the whole body is the value. */
  readonly answers: readonly ValueLocation[];
  /** Set if the value is embedded in text. Its first group is the value. */
  readonly pattern?: RegExp;
  /** Whether values are sent inside strings or paths, so that a returned string may encode any value. */
  readonly sendsStrings: boolean;
  /**
   * Whether the body is declared as text. A long value then gets no quotes, which would become a part of
   * it, and break the scans of a store that escapes nothing.
   */
  readonly hasTextBody?: boolean;
  /** Set if the body is not JSON, and has the key, which then gets no quotes. */
  readonly isPlainBody?: boolean;
  /** Whether the client looks for refusals in the responses to writes. If so, the `false` of a cas need not be a mismatch. */
  readonly mayRefuseWrites?: boolean;
  readonly conditions: ResponseRules;
  readonly codec: JsonCodec;
}

interface ValueLocation {
  readonly path: readonly string[];
  /** `value?`: a response without the field has no value. */
  readonly isOptional: boolean;
  /** `value if found`: there is a value only if this field is true. */
  readonly condition?: readonly string[];
}

const placeholder = /\{(\w+)\}/g;
export const placeholderNames: ReadonlySet<string> = new Set([
  'key',
  'value',
  'from',
  'to',
  'amount',
  'token',
  'leaseMs',
  'client',
  'unique',
  'numericKey',
]);

const methodPathAndRest = /^(GET|PUT|POST|PATCH|DELETE)\s+(\/\S*)\s*(.*)$/s;
const bodyAndAnswer = /^(.*?)(?:\s*->\s*(\S.*))?$/s;
const writtenValue = /\{(?:value|to)\}/;
const jsonString = /"(?:[^"\\]|\\.)*"/g;
const jsonStringOrRest = /"(?:[^"\\]|\\.)*"|[^"]+/g;

export function parseRequest(text: string): ParsedRequest {
  const [, method = '', path = '', rest = ''] = methodPathAndRest.exec(text) ?? [];
  if (method === '') {
    throw new Error(`expected a request such as "GET /kv/{key} -> value", got "${text}"`);
  }
  const [, body = '', answer = ''] = bodyAndAnswer.exec(rest) ?? [];
  validatePlaceholders(answer.startsWith('/') ? `${path} ${body}` : text);
  return {
    ...parseAnswer(answer),
    method,
    path,
    body: body === '' ? undefined : body,
    sendsStrings: [path, ...(body.match(jsonString) ?? [])].some((part) => writtenValue.test(part)),
  };
}

/** Throws on a placeholder that is neither a common one nor among `others`. */
export function validatePlaceholders(text: string, others: readonly string[] = []): void {
  for (const [each, word = ''] of text.matchAll(placeholder)) {
    if (placeholderNames.has(word) || others.includes(word)) continue;
    const known = [...placeholderNames, ...others].map((name) => `{${name}}`).join(', ');
    throw new Error(`expected a placeholder in "${text}" to be one of ${known}, got ${each}`);
  }
}

/** Parses what follows `->`: paths in a JSON response, or a regular expression. */
export function parseAnswer(
  answer: string,
): Pick<ParsedRequest, 'answers' | 'pattern' | 'conditions' | 'codec'> {
  const common = { conditions: {}, codec: createJsonCodec() };
  const source = /^\/(.+)\/$/s.exec(answer.trim())?.[1];
  if (source !== undefined) return { ...common, answers: [], pattern: new RegExp(source, 'm') };
  const locations = answer.split(',').map((each) => each.trim());
  return { ...common, answers: locations.filter((each) => each !== '').map(parseLocation) };
}

function parseLocation(text: string): ValueLocation {
  const [value = '', condition] = text.split(/\s+if\s+/);
  const isOptional = value.endsWith('?');
  return {
    path: (isOptional ? value.slice(0, -1) : value).split('.'),
    isOptional,
    ...(condition === undefined ? {} : { condition: condition.split('.') }),
  };
}

/** Substitutes the placeholders: as JSON values outside quotes, and as text inside quotes and paths. */
export function renderRequest(
  { path, body, codec, hasTextBody, isPlainBody }: ParsedRequest,
  given: Readonly<Record<string, Json>>,
): { readonly path: string; readonly body: string | undefined } {
  const argumentOf = (word: string): Json =>
    word === 'numericKey' ? toNumericKey(given.key) : (given[word] ?? null);
  const textOf = (word: string): string => {
    const value = argumentOf(word);
    return typeof value === 'string' ? value : JSON.stringify(value);
  };
  const inText = (text: string): string =>
    text.replaceAll(placeholder, (_, word: string) => JSON.stringify(textOf(word)).slice(1, -1));
  const formatValue = (value: Json): string =>
    hasTextBody === true && isLongText(value) ? value : codec.stringify(value);
  const inJson = (part: string): string =>
    part.startsWith('"')
      ? inText(part)
      : part.replaceAll(placeholder, (_, word: string) => formatValue(argumentOf(word)));
  return {
    path: path.replaceAll(placeholder, (_, word: string) => encodeURIComponent(textOf(word))),
    body:
      isPlainBody === true
        ? body?.replaceAll(placeholder, (_, word: string) => textOf(word))
        : body?.replaceAll(jsonStringOrRest, inJson),
  };
}

function toNumericKey(key: Json | undefined): Json {
  return isLargeInteger(key) ? (toRawNumber(key) as Json) : Number(key);
}

/** Extracts the values of a parsed body. Throws if it is not JSON, or lacks a required field. */
export function extractValues(
  body: Json | undefined,
  { answers, sendsStrings, codec }: ParsedRequest,
  key = '',
): readonly (Json | undefined)[] {
  const getField = (path: readonly string[]): Json | undefined =>
    valueAt(
      body,
      path.map((field) => substituteKey(field, key)),
    );
  const found =
    answers.length === 0
      ? [body]
      : answers.map(({ path, condition }) =>
          condition === undefined || getField(condition) === true ? getField(path) : null,
        );
  const missing = answers.filter(({ isOptional }, at) => !isOptional && found[at] === undefined);
  if (body === undefined || missing.length > 0) {
    const wanted = missing.map(({ path }) => `"${path.join('.')}"`).join(' and ') || 'a value';
    throw new Error(`expected JSON with ${wanted}`);
  }
  return sendsStrings ? found.map((value) => value && decodeText(value, codec)) : found;
}

/** Converts a value that was sent as text back, or each such element of a list. */
function decodeText(value: Json, codec: JsonCodec): Json {
  if (Array.isArray(value))
    return (value as readonly Json[]).map((each) =>
      typeof each === 'string' ? decodeText(each, codec) : each,
    );
  if (typeof value !== 'string' || isLargeInteger(value)) return value;
  const decoded = codec.parse(value);
  return decoded === undefined ? value : decoded;
}

/** `*` stands for each element of a list, which may be null if it is empty. */
function valueAt(whole: Json | undefined, [name, ...rest]: readonly string[]): Json | undefined {
  if (name === undefined) return whole;
  if (name === '*' && whole === null) return [];
  if (name === '*' && Array.isArray(whole)) {
    const values = (whole as readonly Json[]).map((each) => valueAt(each, rest));
    return values.every((value) => value !== undefined) ? values : undefined;
  }
  return valueAt((whole as Readonly<Record<string, Json>> | null | undefined)?.[name], rest);
}
