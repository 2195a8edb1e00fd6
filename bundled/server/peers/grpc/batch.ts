import { prefixBytes } from './frame-reader.ts';

/**
 * Wire encoding of `Batch` in `peers.proto`: a tag, a length and the bytes for each message (see
 * "Encoding" on protobuf.dev). A generated codec would need a 3 MB library.
 */

/** Field 1, length-delimited. */
const tag = 0x0a;
/** Lengths are below 2^28. */
const maxLengthBytes = 4;

/** Encodes peer messages as one length-prefixed gRPC message. */
export function encodeBatchFrame(messages: readonly Uint8Array[]): Buffer {
  const maxBytes = messages.reduce(
    (sum, { length }) => sum + 1 + maxLengthBytes + length,
    prefixBytes,
  );
  const bytes = Buffer.allocUnsafe(maxBytes);
  let at = prefixBytes;
  for (const message of messages) {
    bytes[at++] = tag;
    let rest = message.length;
    for (; rest >= 0x80; rest >>>= 7) bytes[at++] = (rest & 0x7f) | 0x80;
    bytes[at++] = rest;
    bytes.set(message, at);
    at += message.length;
  }
  bytes[0] = 0;
  bytes.writeUInt32BE(at - prefixBytes, 1);
  return bytes.subarray(0, at);
}

/**
 * Splits the body of a gRPC message into the peer messages that it contains. Throws with the offset
 * if it is malformed.
 */
export function decodeBatch(bytes: Uint8Array): readonly Uint8Array[] {
  const messages: Uint8Array[] = [];
  let at = 0;
  while (at < bytes.length) {
    if (bytes[at] !== tag) throw new Error(`expected a message at byte ${at}`);
    const lengthAt = at + 1;
    let length = 0;
    for (at = lengthAt; ; at++) {
      const byte = bytes[at];
      if (byte === undefined || at === lengthAt + maxLengthBytes) {
        throw new Error(`expected a length at byte ${lengthAt}`);
      }
      length |= (byte & 0x7f) << (7 * (at - lengthAt));
      if (byte < 0x80) break;
    }
    const start = at + 1;
    at = start + length;
    if (at > bytes.length) throw new Error(`expected ${length} bytes at byte ${start}`);
    messages.push(bytes.subarray(start, at));
  }
  return messages;
}
