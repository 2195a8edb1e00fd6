import { isLargeInteger } from '../exact-json.ts';
import { type ByteBuffer, createByteBuffer } from './byte-buffer.ts';
import type { DecodeBytes } from './resp-request.ts';

/** A RESP2 reply. Strings are byte strings, with one character per byte. */
export type RespReply =
  | { readonly kind: 'status'; readonly text: string }
  | { readonly kind: 'error'; readonly text: string }
  | { readonly kind: 'integer'; readonly value: number }
  | { readonly kind: 'bulk'; readonly value: string | null }
  /** A map of RESP3 has its keys and values in turn. */
  | { readonly kind: 'array'; readonly items: readonly RespReply[] | null; readonly isMap?: true };

/** Limits beyond which a reply is treated as a syntax error. */
export interface ReplyLimits {
  readonly maxLineBytes: number;
  readonly maxBulkBytes: number;
  /** Maximum number of items in one array. */
  readonly maxItems: number;
  /** Maximum nesting depth of arrays. */
  readonly maxDepth: number;
  /** Whether it accepts the types of RESP3, which become the nearest ones of RESP2. Default: false. */
  readonly isResp3?: boolean;
}

export const defaultReplyLimits: ReplyLimits = {
  maxLineBytes: 64 << 10,
  maxBulkBytes: 64 << 20,
  maxItems: 1 << 16,
  maxDepth: 8,
};

/** The stream is not valid RESP2, and parsing cannot continue. */
export class ReplySyntaxError extends Error {
  override readonly name = 'ReplySyntaxError';
}

/**
 * A strict reply parser. It validates every digit, CRLF and limit, so that a corrupt reply is never
 * mistaken for a different one.
 */
export interface ReplyParser {
  push(chunk: Uint8Array): void;
  /** Returns the next reply, or null if more bytes are needed. Throws `ReplySyntaxError`. */
  next(): RespReply | null;
  /** Returns whether all received bytes have been consumed as complete replies. */
  isIdle(): boolean;
}

const carriageReturn = 13;
const lineFeed = 10;

interface ParserState {
  readonly limits: ReplyLimits;
  readonly decode: DecodeBytes;
  readonly buffer: ByteBuffer;
  /** Incomplete arrays, outermost first. */
  readonly open: { readonly items: RespReply[]; readonly count: number; readonly isMap: boolean }[];
  /** The length of the expected bulk string, once its header is parsed. */
  bulkBytes: number | null;
  /** Number of buffered bytes already searched for a line ending. */
  searched: number;
}

/**
 * Creates an incremental parser of RESP (Redis protocol) replies. `decode` converts bytes to byte
 * strings.
 */
export function createReplyParser(
  decode: DecodeBytes,
  limits: ReplyLimits = defaultReplyLimits,
): ReplyParser {
  const buffer = createByteBuffer();
  const state: ParserState = { limits, decode, buffer, open: [], bulkBytes: null, searched: 0 };
  return {
    push: (chunk) => buffer.append(chunk),
    next() {
      for (let reply = readOne(state); reply !== null; reply = readOne(state)) {
        const whole = reply === 'opened' ? null : addToOpenArray(state, reply);
        if (whole !== null) return whole;
      }
      buffer.shrink();
      return null;
    },
    isIdle: () => buffer.length === 0 && state.open.length === 0 && state.bulkBytes === null,
  };
}

/** Adds a reply to the innermost open array. Returns the top-level reply if it is now complete. */
function addToOpenArray({ open }: ParserState, reply: RespReply): RespReply | null {
  let inner = reply;
  for (let array = open.at(-1); array !== undefined; array = open.at(-1)) {
    array.items.push(inner);
    if (array.items.length < array.count) return null;
    inner = array.isMap
      ? { kind: 'array', items: array.items, isMap: true }
      : { kind: 'array', items: array.items };
    open.pop();
  }
  return inner;
}

function readOne(state: ParserState): RespReply | 'opened' | null {
  if (state.bulkBytes !== null) return readBulk(state, state.bulkBytes);
  const line = readLine(state);
  if (line === null) return null;
  const rest = line.slice(1);
  switch (line[0]) {
    case '+':
      return { kind: 'status', text: rest };
    case '-':
      return { kind: 'error', text: rest };
    case ':':
      // A double would round it, so it keeps its digits, as in the reply to GET.
      if (isLargeInteger(rest)) return { kind: 'bulk', value: rest };
      return { kind: 'integer', value: parseInteger(rest) };
    case '$':
      if (rest === '-1') return { kind: 'bulk', value: null };
      state.bulkBytes = parseLength(rest, state.limits.maxBulkBytes, 'a bulk length');
      return readBulk(state, state.bulkBytes);
    case '*':
      return openArray(state, rest);
    default:
      if (state.limits.isResp3 === true) return readResp3(state, line);
      throw new ReplySyntaxError(`expected a reply of type + - : $ or *, got ${quote(line)}`);
  }
}

function readResp3(state: ParserState, line: string): RespReply | 'opened' | null {
  const rest = line.slice(1);
  switch (line[0]) {
    case '_':
      return { kind: 'bulk', value: null };
    case '#':
      return { kind: 'integer', value: Number(rest === 't') };
    // A double and a big number keep their text.
    case ',':
    case '(':
      return { kind: 'bulk', value: rest };
    case '=':
      state.bulkBytes = parseLength(rest, state.limits.maxBulkBytes, 'a bulk length');
      return readBulk(state, state.bulkBytes);
    case '~':
    case '%':
      return openArray(state, rest, line.startsWith('%'));
    default:
      throw new ReplySyntaxError(`expected a reply of RESP3, got ${quote(line)}`);
  }
}

function openArray(
  { limits, open }: ParserState,
  text: string,
  isMap = false,
): RespReply | 'opened' {
  if (text === '-1') return { kind: 'array', items: null };
  const count = parseLength(text, limits.maxItems, 'a number of items');
  if (count === 0) return { kind: 'array', items: [] };
  if (open.length >= limits.maxDepth) {
    throw new ReplySyntaxError(
      `expected at most ${limits.maxDepth} arrays in each other, got more`,
    );
  }
  open.push({ items: [], count: isMap ? 2 * count : count, isMap });
  return 'opened';
}

function readBulk(state: ParserState, bulkBytes: number): RespReply | null {
  const { buffer, decode } = state;
  if (buffer.length < bulkBytes + 2) return null;
  const { bytes, start } = buffer;
  const end = start + bulkBytes;
  if (bytes[end] !== carriageReturn || bytes[end + 1] !== lineFeed) {
    throw new ReplySyntaxError(`expected CRLF after ${bulkBytes} bytes of a bulk string`);
  }
  const value = decode(bytes, start, end);
  buffer.consume(bulkBytes + 2);
  state.bulkBytes = null;
  return { kind: 'bulk', value };
}

/** Reads a line. Never scans a byte twice or beyond the limit, however slowly the line arrives. */
function readLine(state: ParserState): string | null {
  const { buffer, limits, decode } = state;
  const { bytes, start, end } = buffer;
  const limit = Math.min(end, start + limits.maxLineBytes + 2);
  let at = start + state.searched;
  while (at < limit && bytes[at] !== lineFeed) at++;
  if (at === limit) {
    if (limit === start + limits.maxLineBytes + 2) {
      throw new ReplySyntaxError(`expected a line of at most ${limits.maxLineBytes} bytes`);
    }
    state.searched = at - start;
    return null;
  }
  const line = decode(bytes, start, Math.max(start, at - 1));
  if (at === start || bytes[at - 1] !== carriageReturn || line.includes('\r')) {
    throw new ReplySyntaxError(`expected CRLF once, at the end of ${quote(line)}`);
  }
  buffer.consume(at + 1 - start);
  state.searched = 0;
  return line;
}

function parseInteger(text: string): number {
  const value = /^[+-]?\d{1,16}$/.test(text) ? Number(text) : NaN;
  if (Number.isSafeInteger(value)) return value;
  throw new ReplySyntaxError(`expected an integer within 2^53, got ${quote(text)}`);
}

function parseLength(text: string, max: number, what: string): number {
  const value = /^(0|[1-9]\d{0,9})$/.test(text) ? Number(text) : NaN;
  if (value <= max) return value;
  throw new ReplySyntaxError(`expected ${what} of 0 to ${max}, got ${quote(text)}`);
}

function quote(text: string): string {
  return JSON.stringify(text.slice(0, 40));
}
