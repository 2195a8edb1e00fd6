import { type ByteBuffer, createByteBuffer } from './byte-buffer.ts';

/** Limits beyond which a client is disconnected. */
export interface RequestLimits {
  readonly maxArguments: number;
  readonly maxBulkBytes: number;
  /** Maximum total size of one request's arguments. */
  readonly maxRequestBytes: number;
  readonly maxInlineBytes: number;
}

export const defaultRequestLimits: RequestLimits = {
  maxArguments: 1024,
  maxBulkBytes: 1 << 20,
  maxRequestBytes: 2 << 20,
  maxInlineBytes: 64 << 10,
};

/** The stream is not valid RESP, and parsing cannot continue. The message is sent to the client. */
export class RequestSyntaxError extends Error {
  override readonly name = 'RequestSyntaxError';
}

/**
 * Parses requests as Redis does: RESP2 arrays of bulk strings, and inline commands. It is
 * pull-based, so that an overloaded server can apply backpressure.
 */
export interface RequestParser {
  push(chunk: Uint8Array): void;
  /**
   * Returns the next request's arguments (at least one) as byte strings, or null if more bytes are
   * needed. Throws `RequestSyntaxError`.
   */
  next(): readonly string[] | null;
  /** Whether a request has been partly received. */
  readonly isPartial: boolean;
  /** Memory used by data that is received but not yet returned. */
  readonly heldBytes: number;
}

export type DecodeBytes = (bytes: Uint8Array, start: number, end: number) => string;

const carriageReturn = 13;
const lineFeed = 10;
const asterisk = 0x2a;
const dollar = 0x24;
const minus = 0x2d;
const zero = 0x30;
const maxDigits = 18;
/** Enough for any allowed count, including its sign. */
const maxHeaderBytes = 32;

/** The state of the request being parsed. */
interface ParserState {
  readonly limits: RequestLimits;
  readonly decode: DecodeBytes;
  readonly buffer: ByteBuffer;
  argumentsLeft: number;
  collected: string[];
  collectedBytes: number;
  /** The length of the expected bulk string, once its header is parsed. */
  bulkBytes: number | null;
  /** Number of buffered bytes already searched for a line ending. */
  searched: number;
}

/**
 * Creates an incremental parser of RESP (Redis protocol) requests. `decode` converts bytes to byte
 * strings; servers pass a native implementation.
 */
export function createRequestParser(
  limits: RequestLimits = defaultRequestLimits,
  decode: DecodeBytes = decodeBytes,
): RequestParser {
  const buffer = createByteBuffer();
  const state: ParserState = {
    limits,
    decode,
    buffer,
    argumentsLeft: 0,
    collected: [],
    collectedBytes: 0,
    bulkBytes: null,
    searched: 0,
  };
  return {
    push: (chunk) => buffer.append(chunk),
    next() {
      while (advance(state)) {
        if (state.argumentsLeft > 0 || state.collected.length === 0) continue;
        const request = state.collected;
        state.collected = [];
        state.collectedBytes = 0;
        return request;
      }
      buffer.shrink();
      return null;
    },
    get isPartial() {
      return buffer.length > 0 || state.argumentsLeft > 0;
    },
    get heldBytes() {
      return buffer.capacity + state.collectedBytes;
    },
  };
}

/** Reads one line or bulk string. Returns false if more bytes are needed. */
function advance(state: ParserState): boolean {
  if (state.buffer.length === 0) return false;
  if (state.argumentsLeft > 0) {
    return state.bulkBytes === null ? readBulkHeader(state) : readBulk(state);
  }
  return firstByte(state) === asterisk ? readHeader(state) : readInline(state);
}

function readHeader(state: ParserState): boolean {
  const count = readLine(state, maxHeaderBytes, 'too big mbulk count string', parseCount);
  if (count === null) return false;
  if (Number.isNaN(count) || count > state.limits.maxArguments) {
    throw new RequestSyntaxError('invalid multibulk length');
  }
  state.argumentsLeft = Math.max(0, count);
  return true;
}

function readInline(state: ParserState): boolean {
  const text = readLine(state, state.limits.maxInlineBytes, 'too big inline request', state.decode);
  if (text === null) return false;
  state.collected = splitInline(text, state.limits.maxArguments);
  return true;
}

function readBulkHeader(state: ParserState): boolean {
  const first = firstByte(state);
  if (first !== dollar) throw new RequestSyntaxError(`expected '$', got '${printable(first)}'`);
  const size = readLine(state, maxHeaderBytes, 'too big bulk count string', parseCount);
  if (size === null) return false;
  const { maxBulkBytes, maxRequestBytes } = state.limits;
  if (Number.isNaN(size) || size < 0 || size > maxBulkBytes) {
    throw new RequestSyntaxError('invalid bulk length');
  }
  if (state.collectedBytes + size > maxRequestBytes) {
    throw new RequestSyntaxError(`request of more than ${maxRequestBytes} bytes`);
  }
  state.bulkBytes = size;
  return true;
}

function readBulk(state: ParserState): boolean {
  const { buffer, decode } = state;
  const size = state.bulkBytes ?? 0;
  if (buffer.length < size + 2) return false;
  const { bytes, start } = buffer;
  if (bytes[start + size] !== carriageReturn || bytes[start + size + 1] !== lineFeed) {
    throw new RequestSyntaxError('expected CRLF after a bulk string');
  }
  state.collected.push(decode(bytes, start, start + size));
  state.collectedBytes += size;
  buffer.consume(size + 2);
  state.bulkBytes = null;
  state.argumentsLeft--;
  return true;
}

/** Reads a line. Never scans a byte twice or beyond the limit, however slowly the line arrives. */
function readLine<Line>(
  state: ParserState,
  maxBytes: number,
  tooLong: string,
  parse: (bytes: Uint8Array, start: number, end: number) => Line,
): Line | null {
  const { bytes, start, end } = state.buffer;
  const limit = Math.min(end, start + maxBytes + 2);
  let at = start + state.searched;
  while (at < limit && bytes[at] !== lineFeed) at++;
  if (at === limit) {
    if (limit < end || limit === start + maxBytes + 2) throw new RequestSyntaxError(tooLong);
    state.searched = at - start;
    return null;
  }
  const stop = at > start && bytes[at - 1] === carriageReturn ? at - 1 : at;
  const line = parse(bytes, start, stop);
  state.buffer.consume(at + 1 - start);
  state.searched = 0;
  return line;
}

function firstByte(state: ParserState): number {
  return state.buffer.bytes[state.buffer.start] ?? 0;
}

/** Parses the integer after a header's type byte, without creating a string. Returns NaN if it is invalid. */
function parseCount(bytes: Uint8Array, start: number, end: number): number {
  const isNegative = bytes[start + 1] === minus;
  const first = start + (isNegative ? 2 : 1);
  if (first >= end || end - first > maxDigits) return NaN;
  let count = 0;
  for (let at = first; at < end; at++) {
    const digit = (bytes[at] ?? 0) - zero;
    if (digit < 0 || digit > 9) return NaN;
    count = 10 * count + digit;
  }
  return isNegative ? -count : count;
}

function printable(byte: number): string {
  return byte > 32 && byte < 127 ? String.fromCharCode(byte) : '?';
}

/** Decodes Latin-1 without Node.js APIs. `TextDecoder` cannot: its `latin1` is windows-1252. */
function decodeBytes(bytes: Uint8Array, start: number, end: number): string {
  let text = '';
  for (let at = start; at < end; at += 4096) {
    text += String.fromCharCode(...bytes.subarray(at, Math.min(end, at + 4096)));
  }
  return text;
}

const escapes: Readonly<Record<string, string>> = {
  n: '\n',
  r: '\r',
  t: '\t',
  b: '\b',
  a: '\x07',
};

/**
 * Splits an inline command. Quoting is as in redis-cli: `"…"` with escapes, `'…'` with `\'` only.
 */
function splitInline(text: string, maxWords: number): string[] {
  const args: string[] = [];
  let at = 0;
  for (;;) {
    while (at < text.length && isSpace(text, at)) at++;
    if (at >= text.length) return args;
    if (args.length >= maxWords) throw new RequestSyntaxError('too many words in inline request');
    const word = readWord(text, at);
    args.push(word.value);
    at = word.end;
  }
}

interface Word {
  readonly value: string;
  readonly end: number;
}

function readWord(text: string, from: number): Word {
  const parts: string[] = [];
  let at = from;
  while (at < text.length && !isSpace(text, at)) {
    const char = text.charAt(at);
    if (char !== '"' && char !== "'") {
      parts.push(char);
      at++;
      continue;
    }
    const quoted = readQuoted(text, at);
    if (quoted.end < text.length && !isSpace(text, quoted.end)) throw unbalanced();
    parts.push(quoted.value);
    at = quoted.end;
  }
  return { value: parts.join(''), end: at };
}

function readQuoted(text: string, from: number): Word {
  const quote = text.charAt(from);
  const parts: string[] = [];
  let at = from + 1;
  while (at < text.length) {
    const char = text.charAt(at);
    if (char === quote) return { value: parts.join(''), end: at + 1 };
    const escape = char === '\\' ? readEscape(text, at, quote) : null;
    parts.push(escape?.value ?? char);
    at = escape?.end ?? at + 1;
  }
  throw unbalanced();
}

function readEscape(text: string, at: number, quote: string): Word | null {
  const next = text.charAt(at + 1);
  if (quote === "'") return next === "'" ? { value: "'", end: at + 2 } : null;
  const hex = /^x([0-9a-fA-F]{2})/.exec(text.slice(at + 1, at + 4));
  if (hex?.[1] !== undefined) {
    return { value: String.fromCharCode(parseInt(hex[1], 16)), end: at + 4 };
  }
  return next === '' ? null : { value: escapes[next] ?? next, end: at + 2 };
}

function isSpace(text: string, at: number): boolean {
  return ' \t\r\n\v\f\0'.includes(text.charAt(at));
}

function unbalanced(): RequestSyntaxError {
  return new RequestSyntaxError('unbalanced quotes in request');
}
