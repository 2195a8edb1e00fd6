import { createByteBuffer } from './byte-buffer.ts';

/** A frame is a 4-byte big-endian payload length followed by the payload. */
export const frameHeaderBytes = 4;

/**
 * Concatenates the parts into one frame, prefixed with their total length as a 32-bit big-endian
 * integer.
 */
export function encodeFrame(...parts: readonly Uint8Array[]): Uint8Array {
  const length = parts.reduce((sum, part) => sum + part.length, 0);
  const frame = new Uint8Array(frameHeaderBytes + length);
  new DataView(frame.buffer).setUint32(0, length);
  let at = frameHeaderBytes;
  for (const part of parts) {
    frame.set(part, at);
    at += part.length;
  }
  return frame;
}

export interface FrameReader {
  push(chunk: Uint8Array): void;
  /**
   * Returns the next payload, valid until the next call, or null if more bytes are needed. Throws
   * if the declared length exceeds the limit, after which the stream is unusable.
   */
  next(): Uint8Array | null;
  /** Changes the size limit for subsequent frames. */
  limit(maxPayloadBytes: number): void;
  /** Memory used by incomplete frames. */
  readonly heldBytes: number;
}

/**
 * Creates an incremental parser of length-prefixed frames. Memory use grows with the bytes
 * received, never with a declared length.
 */
export function createFrameReader(maxPayloadBytes: number): FrameReader {
  let limitBytes = maxPayloadBytes;
  const buffer = createByteBuffer();

  const declaredLength = (): number | null => {
    if (buffer.length < frameHeaderBytes) return null;
    const { bytes, start } = buffer;
    const low = (byteAt(bytes, start + 1) << 16) | (byteAt(bytes, start + 2) << 8);
    return byteAt(bytes, start) * 2 ** 24 + (low | byteAt(bytes, start + 3));
  };

  return {
    push: (chunk) => buffer.append(chunk),
    next() {
      const length = declaredLength();
      if (length !== null && length > limitBytes) {
        throw new Error(`expected frames of at most ${limitBytes} bytes, got one of ${length}`);
      }
      if (length === null || buffer.length < frameHeaderBytes + length) {
        buffer.shrink();
        return null;
      }
      const from = buffer.start + frameHeaderBytes;
      const payload = buffer.bytes.subarray(from, from + length);
      buffer.consume(frameHeaderBytes + length);
      return payload;
    },
    limit(bytes) {
      limitBytes = bytes;
    },
    get heldBytes() {
      return buffer.capacity;
    },
  };
}

function byteAt(bytes: Uint8Array, at: number): number {
  return bytes[at] ?? 0;
}
