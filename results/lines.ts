import { isUtf8 } from 'node:buffer';
import { closeSync, openSync, readSync } from 'node:fs';
import { findPartitionPoint } from '../core/collections/binary-search.ts';
import { type Encoding, detectEncoding, detectArchive } from './encoding.ts';

/** V8 maps fresh memory for every string above 128 KB, which is slower than more reads. */
const chunkBytes = 1 << 16;

/** Thrown if a file is not valid text. The message gives the position and the offending bytes. */
export class NotText extends Error {
  override readonly name = 'NotText';
}

export interface ReadingOptions {
  /** The name of the file in messages. Default: its path. */
  readonly name?: string;
  /** Called with the number of bytes of each chunk, as it is read. */
  readonly onBytes?: (count: number) => void;
}

/**
 * Reads a text file lazily in chunks, because a history may exceed memory. The encoding is UTF-8,
 * or UTF-16 if detected. A byte order mark is stripped, and CR-only line endings become line feeds.
 * Invalid bytes throw `NotText`, because replacement characters could make different values compare
 * equal. The file is closed when iteration ends, even early.
 */
export function* textChunks(path: string, options: ReadingOptions = {}): Generator<string> {
  let isFirst = true;
  let endsLinesWithReturns = false;
  for (const chunk of decodedChunks(path, options)) {
    const text = isFirst && chunk.startsWith('\uFEFF') ? chunk.slice(1) : chunk;
    if (isFirst) endsLinesWithReturns = !text.includes('\n') && text.includes('\r');
    isFirst = false;
    if (text !== '') yield endsLinesWithReturns ? text.replaceAll('\r', '\n') : text;
  }
}

function* decodedChunks(path: string, { name = path, onBytes }: ReadingOptions): Generator<string> {
  const file = openSync(path, 'r');
  const buffer = Buffer.allocUnsafe(chunkBytes);
  const source = { path, name };
  let decode: Decode | null = null;
  let offset = 0;
  let carriedOver = 0;
  try {
    for (;;) {
      const read = readSync(file, buffer, carriedOver, chunkBytes - carriedOver, null);
      onBytes?.(read);
      const end = carriedOver + read;
      const isLast = read === 0;
      decode ??= decoderFor(source, buffer.subarray(0, end));
      const { text, bytes } = decode(buffer.subarray(0, end), { offset, isLast });
      if (text !== '') yield text;
      if (isLast) return;
      buffer.copyWithin(0, bytes, end);
      carriedOver = end - bytes;
      offset += bytes;
    }
  } finally {
    closeSync(file);
  }
}

/**
 * Decodes bytes and returns how many it consumed. The rest are passed again with the next chunk.
 */
type Decode = (
  bytes: Buffer,
  at: { readonly offset: number; readonly isLast: boolean },
) => { readonly text: string; readonly bytes: number };

interface Source {
  readonly path: string;
  readonly name: string;
}

function decoderFor(source: Source, beginning: Uint8Array): Decode {
  const archive = detectArchive(beginning);
  if (archive !== null) {
    const { name, program } = archive;
    throw new NotText(
      `${source.name}: expected text, got ${name}; unpack it first with ${program}`,
    );
  }
  const encoding = detectEncoding(beginning);
  return encoding === 'utf-8' ? decodeUtf8(source) : decodeOther(source, encoding);
}

function decodeUtf8(source: Source): Decode {
  return (all, { offset, isLast }) => {
    const whole = isLast ? all.length : all.length - incompleteTailLength(all);
    const bytes = all.subarray(0, whole);
    if (!isUtf8(bytes)) throw invalidUtf8Error(source, offset, bytes);
    return { text: bytes.toString('utf8'), bytes: whole };
  };
}

/** Creates a UTF-16 decoder, which buffers a character that is split across chunks. */
function decodeOther({ name }: Source, encoding: Exclude<Encoding, 'utf-8'>): Decode {
  const saveAgain = 'save it as UTF-8';
  if (encoding === 'utf-32') {
    throw new NotText(`${name}: expected UTF-8 or UTF-16 text, got UTF-32; ${saveAgain}`);
  }
  const decoder = new TextDecoder(encoding, { fatal: true, ignoreBOM: true });
  return (bytes, { offset, isLast }) => {
    try {
      return { text: decoder.decode(bytes, { stream: !isLast }), bytes: bytes.length };
    } catch (cause) {
      const from = `in the ${String(bytes.length)} bytes from byte ${String(offset)} on`;
      const what = `${encoding.slice(0, 6).toUpperCase()} text`;
      throw new NotText(`${name}: expected ${what}, got something else ${from}; ${saveAgain}`, {
        cause,
      });
    }
  };
}

/** Counts the trailing bytes that belong to an incomplete UTF-8 character. */
function incompleteTailLength(bytes: Uint8Array): number {
  for (let back = 1; back <= Math.min(3, bytes.length); back++) {
    const byte = bytes[bytes.length - back] ?? 0;
    const isContinuation = byte >= 0x80 && byte < 0xc0;
    if (isContinuation) continue;
    const length = byte >= 0xf0 ? 4 : byte >= 0xe0 ? 3 : byte >= 0xc0 ? 2 : 1;
    return length > back ? back : 0;
  }
  return 0;
}

function invalidUtf8Error({ path, name }: Source, offset: number, bytes: Uint8Array): NotText {
  const good = findPartitionPoint(bytes.length - 1, (last) => {
    const piece = bytes.subarray(0, last + 1);
    return isUtf8(piece.subarray(0, piece.length - incompleteTailLength(piece)));
  });
  // The search finds the first invalid byte. Its character may have started earlier.
  const at = Math.max(0, good - incompleteTailLength(bytes.subarray(0, good)));
  const hex = [...bytes.subarray(at, at + 4)].map((byte) => byte.toString(16).padStart(2, '0'));
  const line = lineAt(path, offset + at);
  return new NotText(
    `${name}:${String(line)}: expected UTF-8 text, got the bytes ${hex.join(' ')} at byte ${String(offset + at)}; ` +
      'is this a history, and was it copied whole? If it is in another encoding, save it as UTF-8',
  );
}

/**
 * Computes the line number of an offset. It rereads the file, so that only errors pay for counting
 * lines.
 */
function lineAt(path: string, offset: number): number {
  const file = openSync(path, 'r');
  const buffer = Buffer.allocUnsafe(chunkBytes);
  let line = 1;
  try {
    for (let at = 0; at < offset; at += chunkBytes) {
      const read = readSync(file, buffer, 0, Math.min(chunkBytes, offset - at), at);
      for (let next = 0; next < read; next++) if (buffer[next] === 0x0a) line++;
    }
  } finally {
    closeSync(file);
  }
  return line;
}
