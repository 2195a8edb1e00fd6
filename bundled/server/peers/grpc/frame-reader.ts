import { createByteBuffer } from '../../../../core/wire/byte-buffer.ts';

/** gRPC's message prefix: a compression flag, which nodes never set, and a 4-byte length. */
export const prefixBytes = 5;

/** A message without fields. */
export const emptyFrame = Buffer.alloc(prefixBytes);

export interface FrameReader {
  push(chunk: Uint8Array): void;
  /**
   * Returns the next complete message, or null if more bytes are needed. Throws if it is compressed
   * or too long.
   */
  next(): Uint8Array | null;
}

/**
 * Creates a reader that splits a byte stream into length-prefixed gRPC messages. Its `next` throws
 * on a message that is compressed or larger than `maxMessageBytes`.
 */
export function createGrpcFrameReader(maxMessageBytes: number): FrameReader {
  const buffer = createByteBuffer();
  return {
    push: (chunk) => buffer.append(chunk),
    next() {
      const unused = buffer.bytes.subarray(buffer.start, buffer.end);
      if (unused.length >= prefixBytes) {
        const length = new DataView(unused.buffer, unused.byteOffset).getUint32(1);
        if (unused[0] !== 0 || length > maxMessageBytes) {
          throw new Error(`expected plain messages of at most ${maxMessageBytes} bytes`);
        }
        const end = prefixBytes + length;
        if (unused.length >= end) {
          buffer.consume(end);
          return unused.subarray(prefixBytes, end);
        }
      }
      buffer.shrink();
      return null;
    },
  };
}
