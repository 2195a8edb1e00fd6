import { createByteBuffer } from '../../../../core/wire/byte-buffer.ts';

export interface LineReader {
  push(chunk: Uint8Array): void;
  /**
   * Returns the next line without its terminator, or null if more bytes are needed. Throws if it is
   * too long.
   */
  next(): Uint8Array | null;
}

const lineEnd = 0x0a;

/**
 * Creates a reader that splits a byte stream into lines. Its `next` throws on a line longer than
 * `maxLineBytes`.
 */
export function createLineReader(maxLineBytes: number): LineReader {
  const buffer = createByteBuffer();
  /** Number of buffered bytes already searched for a newline. */
  let searched = 0;
  return {
    push: (chunk) => buffer.append(chunk),
    next() {
      const unused = buffer.bytes.subarray(buffer.start, buffer.end);
      const at = unused.indexOf(lineEnd, searched);
      const length = at < 0 ? unused.length : at;
      if (length > maxLineBytes) {
        throw new Error(`expected lines of at most ${maxLineBytes} bytes, got ${length}`);
      }
      searched = at < 0 ? length : 0;
      if (at < 0) buffer.shrink();
      else buffer.consume(at + 1);
      return at < 0 ? null : unused.subarray(0, at);
    },
  };
}
