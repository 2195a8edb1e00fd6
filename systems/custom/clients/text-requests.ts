/* Declarative clients for services that are not called over HTTP or gRPC. */
import { assertKnown } from '../../../core/options/nearest.ts';
import { type ResponseRules, ruleNames, validateRules } from './response-rules.ts';
import {
  type ParsedRequest,
  parseAnswer,
  parseOperations,
  validatePlaceholders,
} from './http-requests.ts';

/** A request with conditions that apply to this operation only. */
export interface TextOperation extends ResponseRules<number> {
  readonly request: string;
}

/** Options of `tcp`. Its conditions apply to every operation. */
export interface TcpOptions extends ResponseRules<number> {
  /** The text that ends a request. Default: `'\n'`. */
  readonly terminator?: string;
  /** Set to `true` to end the stream after the request, as `nc -N` does. Default: `false`. */
  readonly halfClose?: boolean;
}

/** A client that `tcp`, `resp` or `shell` defines. */
export interface TextClient {
  readonly kind: 'text';
  readonly protocol: 'tcp' | 'resp' | 'shell';
  readonly requests: Readonly<Record<string, ParsedRequest>>;
  readonly options: TcpOptions;
}

type TextRequests = Readonly<
  Partial<Record<'read' | 'write' | 'cas' | 'delete' | (string & {}), string | TextOperation>>
>;

/**
 * Defines a client that sends one line over a new TCP connection for each operation, such as
 * `SET {key} {value}`. The status of every response is 0.
 */
export function tcp(requests: TextRequests, options: TcpOptions = {}): TextClient {
  return defineTextClient('tcp', requests, options);
}

/**
 * Defines a client of the Redis protocol by one command per operation, such as `SET {key} {value}`.
 * It follows `MOVED` and `TRY` to other nodes. The status of an error reply is 1, and otherwise 0.
 */
export function resp(requests: TextRequests, options: ResponseRules<number> = {}): TextClient {
  return defineTextClient('resp', requests, options);
}

/**
 * Defines a client that runs a command line for each operation, such as
 * `./kv-cli --server {host}:{port} set {key} {value}`. The status is its exit code.
 */
export function shell(requests: TextRequests, options: ResponseRules<number> = {}): TextClient {
  return defineTextClient('shell', requests, options);
}

function defineTextClient(
  protocol: TextClient['protocol'],
  requests: TextRequests,
  options: TcpOptions,
): TextClient {
  const known = [...ruleNames, ...(protocol === 'tcp' ? ['terminator', 'halfClose'] : [])];
  assertKnown(Object.keys(options), known, `options of ${protocol}`);
  validateRules(options, validateStatus);
  const parsed = parseOperations(requests, parseTextRequest, validateStatus);
  return { kind: 'text', protocol, requests: parsed, options };
}

export function parseTextRequest(text: string): ParsedRequest {
  const [, body = '', answer = ''] = /^(.*?)(?:\s+->\s+(\S.*))?$/s.exec(text) ?? [];
  if (body.trim() === '') throw new Error(`expected a request such as "GET {key}", got "${text}"`);
  // `${NAME}` is a variable of the shell.
  validatePlaceholders(body.replaceAll(/\$\{\w+\}/g, ''), [
    'host',
    'port',
    'keyLength',
    'valueLength',
  ]);
  return { ...parseAnswer(answer), method: '', path: '', body, sendsStrings: true };
}

function validateStatus(status: unknown, where: string): void {
  if (typeof status === 'number' && status >= 0 && status <= 255) return;
  throw new Error(
    `expected ${where} to be a status from 0 to 255, a pattern such as { body: /not leader/ }, or a function, got ${String(status)}`,
  );
}
