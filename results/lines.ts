import { closeSync, openSync, readSync } from 'node:fs';
import { NotText, detectEncoding } from '../core/host/text-file.ts';

/** V8 maps fresh memory for every string above 128 KB, which is slower than more reads. */
const chunkBytes = 1 << 16;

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
  for (const text of decodeChunks(path, options)) {
    if (isFirst) endsLinesWithReturns = !text.includes('\n') && text.includes('\r');
    isFirst = false;
    yield endsLinesWithReturns ? text.replaceAll('\r', '\n') : text;
  }
}

function* decodeChunks(path: string, { name = path, onBytes }: ReadingOptions): Generator<string> {
  const file = openSync(path, 'r');
  const buffer = Buffer.allocUnsafe(chunkBytes);
  let decode: Decode | undefined;
  try {
    for (;;) {
      const bytes = buffer.subarray(0, readSync(file, buffer));
      onBytes?.(bytes.length);
      decode ??= createDecoder(bytes, name);
      const text = decode(bytes);
      if (text !== '') yield text;
      if (bytes.length === 0) return;
    }
  } finally {
    closeSync(file);
  }
}

/** Decodes the next chunk of a file. An empty chunk is its end. */
type Decode = (bytes: Uint8Array) => string;

function createDecoder(beginning: Uint8Array, name: string): Decode {
  const archive = detectArchive(beginning);
  if (archive !== null) {
    throw new NotText(
      `${name}: expected text, got ${archive.name}; unpack it first with ${archive.program}`,
    );
  }
  const encoding = detectEncoding(beginning, name);
  const decoder = new TextDecoder(encoding, { fatal: true });
  let offset = 0;
  return (bytes) => {
    offset += bytes.length;
    try {
      return decoder.decode(bytes, { stream: bytes.length > 0 });
    } catch {
      throw new NotText(
        `${name}: expected ${encoding === 'utf-8' ? 'UTF-8' : 'UTF-16'} text, got other bytes within the first ${offset}; ` +
          'is this a history, and was it copied whole? If it is in another encoding, save it as UTF-8',
      );
    }
  };
}

/** Magic bytes of the archive formats that dtest does not decompress. */
const archiveFormats = [
  { name: 'a zip archive', program: 'unzip', magic: [0x50, 0x4b, 0x03, 0x04] },
  { name: 'compressed with xz', program: 'xz -d', magic: [0xfd, 0x37, 0x7a, 0x58, 0x5a] },
  { name: 'compressed with bzip2', program: 'bzip2 -d', magic: [0x42, 0x5a, 0x68] },
  { name: 'a 7z archive', program: '7z x', magic: [0x37, 0x7a, 0xbc, 0xaf] },
];

/**
 * Detects an unsupported archive format and the program that extracts it. Returns null for other
 * files.
 */
function detectArchive(bytes: Uint8Array): (typeof archiveFormats)[number] | null {
  return archiveFormats.find(({ magic }) => magic.every((byte, at) => bytes[at] === byte)) ?? null;
}
