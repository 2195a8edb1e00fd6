/** Receives each full buffer. The writer does not reuse it. */
export type ByteSink = (bytes: Uint8Array) => void;

/** Appends bytes and numbers to buffers, and emits each buffer when it is full. */
export interface ByteWriter {
  /** Ensures that the current buffer has room for this many bytes. */
  reserve(bytes: number): void;
  byte(value: number): void;
  /** Writes an integer from 0 to 2^53 as LEB128: seven bits per byte, least significant first. */
  number(value: number): void;
  text(bytes: Uint8Array): void;
  flush(): void;
}

const bufferBytes = 64 << 10;

/** Creates a buffered writer of bytes, variable-length integers and text. */
export function createByteWriter(sink: ByteSink): ByteWriter {
  let buffer = Buffer.allocUnsafeSlow(bufferBytes);
  let at = 0;
  const flush = (): void => {
    if (at === 0) return;
    sink(buffer.subarray(0, at));
    buffer = Buffer.allocUnsafeSlow(bufferBytes);
    at = 0;
  };
  return {
    reserve: (bytes) => {
      if (at + bytes > bufferBytes) flush();
    },
    byte: (value) => {
      buffer[at++] = value;
    },
    number(value) {
      let rest = value;
      // Bitwise operators are limited to 32 bits.
      while (rest >= 0x80000000) {
        buffer[at++] = (rest % 0x80) | 0x80;
        rest = Math.floor(rest / 0x80);
      }
      while (rest >= 0x80) {
        buffer[at++] = (rest & 0x7f) | 0x80;
        rest >>>= 7;
      }
      buffer[at++] = rest;
    },
    text: (bytes) => {
      buffer.set(bytes, at);
      at += bytes.length;
    },
    flush,
  };
}
