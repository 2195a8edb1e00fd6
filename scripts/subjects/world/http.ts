// The server's side of HTTP/1.1, between the bytes of dtest's clients and a subject's program.
import { STATUS_CODES } from 'node:http';
import { type Json, type JsonObject, isObject, tryParseJson } from '../../../core/json.ts';

export interface Request {
  readonly method: string;
  /** The path with its query, as it was sent. */
  readonly target: string;
  /** The parts of the path, such as `['notes', '7']`. */
  readonly segments: readonly string[];
  readonly query: string;
  /** Empty unless the body is a JSON object. */
  readonly body: JsonObject;
}

export interface Response {
  readonly status: number;
  readonly headers?: Readonly<Record<string, string>>;
  /** A string is sent as it is, and anything else as JSON. Default: no body. */
  readonly body?: Json;
}

/** Parses one whole request, which dtest's clients write at once. */
export function parseRequest(bytes: Uint8Array): Request {
  const text = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString();
  const [method = '', target = ''] = text.split(' ', 2);
  const [path = '', query = ''] = target.split('?');
  const content = text.slice(text.indexOf('\r\n\r\n') + 4);
  const body = content === '' ? undefined : tryParseJson(content);
  return {
    method,
    target,
    segments: path.split('/').slice(1),
    query,
    body: isObject(body) ? body : {},
  };
}

export function encodeResponse(
  { status, headers, body = '' }: Response,
  isChunked: boolean,
): Uint8Array {
  const content = typeof body === 'string' ? body : JSON.stringify(body);
  const length = Buffer.byteLength(content);
  const hasChunks = isChunked && length > 0;
  const fields = {
    'content-type': 'application/json',
    ...headers,
    ...(hasChunks ? { 'transfer-encoding': 'chunked' } : { 'content-length': length }),
  };
  const head = Object.entries(fields).map(([name, value]) => `${name}: ${value}\r\n`);
  const rest = hasChunks ? `${length.toString(16)}\r\n${content}\r\n0\r\n\r\n` : content;
  return Buffer.from(`HTTP/1.1 ${status} ${STATUS_CODES[status]}\r\n${head.join('')}\r\n${rest}`);
}
