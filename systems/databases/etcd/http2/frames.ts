import type { ByteBuffer } from '../../../../core/wire/byte-buffer.ts';

/** The frame types of HTTP/2 that a client acts on (RFC 9113 §6). */
export const frameTypes = {
  data: 0,
  headers: 1,
  resetStream: 3,
  settings: 4,
  ping: 6,
  goAway: 7,
  windowUpdate: 8,
  continuation: 9,
} as const;

/** Frame flags. Their meaning depends on the frame's type. */
export const flags = { endStream: 1, ack: 1, endHeaders: 4, padded: 8, priority: 0x20 } as const;

/** Identifiers of settings (§6.5.2). */
export const settingIds = { enablePush: 2, maxStreams: 3, initialWindow: 4 } as const;

/** The payload size that every endpoint accepts, and the largest that this client does (§4.2). */
export const maxPayloadBytes = 16_384;

/** The size of a flow-control window until a setting or an update changes it (§6.9.2). */
export const defaultWindowBytes = 65_535;

/** The largest window size, and the largest stream ID. */
export const maxUint31 = 2 ** 31 - 1;

const headerBytes = 9;

/** An HTTP/2 frame. Stream 0 is the connection itself. */
export interface Frame {
  readonly type: number;
  readonly flags: number;
  readonly streamId: number;
  readonly payload: Buffer;
}

/** Encodes consecutive frames into one buffer. */
export function encodeFrames(frames: readonly Frame[]): Buffer {
  const size = frames.reduce((sum, { payload }) => sum + headerBytes + payload.length, 0);
  const bytes = Buffer.allocUnsafe(size);
  let at = 0;
  for (const frame of frames) {
    bytes.writeUIntBE(frame.payload.length, at, 3);
    bytes[at + 3] = frame.type;
    bytes[at + 4] = frame.flags;
    bytes.writeUInt32BE(frame.streamId, at + 5);
    bytes.set(frame.payload, at + headerBytes);
    at += headerBytes + frame.payload.length;
  }
  return bytes;
}

/** Creates a frame whose payload is one 32-bit number: a window update or a stream reset. */
export function createNumberFrame(type: number, streamId: number, value: number): Frame {
  const payload = Buffer.alloc(4);
  payload.writeUInt32BE(value);
  return { type, flags: 0, streamId, payload };
}

/**
 * Encodes what a client sends first (§3.4). It disables server push and opens the receive windows
 * fully, so that flow control never delays a response.
 */
export function encodePreface(): Buffer {
  const payload = Buffer.alloc(12);
  payload.writeUInt16BE(settingIds.enablePush, 0);
  payload.writeUInt16BE(settingIds.initialWindow, 6);
  payload.writeUInt32BE(maxUint31, 8);
  return Buffer.concat([
    Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'),
    encodeFrames([
      { type: frameTypes.settings, flags: 0, streamId: 0, payload },
      createNumberFrame(frameTypes.windowUpdate, 0, maxUint31 - defaultWindowBytes),
    ]),
  ]);
}

/**
 * Removes the next frame from a buffer whose backing array is a `Buffer`. Returns null if the frame
 * is incomplete, and throws if it is too large.
 */
export function takeFrame(received: ByteBuffer): Frame | null {
  if (received.length < headerBytes) return null;
  const { start } = received;
  const bytes = received.bytes as Buffer;
  const length = bytes.readUIntBE(start, 3);
  if (length > maxPayloadBytes) {
    throw new Error(`expected frames of at most ${maxPayloadBytes} bytes, got one of ${length}`);
  }
  if (received.length < headerBytes + length) return null;
  received.consume(headerBytes + length);
  return {
    type: bytes.readUInt8(start + 3),
    flags: bytes.readUInt8(start + 4),
    streamId: bytes.readUInt32BE(start + 5) & maxUint31,
    payload: bytes.subarray(start + headerBytes, start + headerBytes + length),
  };
}

/** Returns whether a flag is set in the frame. */
export function hasFlag(frame: Frame, flag: number): boolean {
  return (frame.flags & flag) !== 0;
}

/** Returns the payload of a DATA or HEADERS frame without padding and priority (§6.1, §6.2). */
export function readContent(frame: Frame): Buffer {
  const { payload } = frame;
  const isPadded = hasFlag(frame, flags.padded);
  const hasPriority = frame.type === frameTypes.headers && hasFlag(frame, flags.priority);
  if (!isPadded && !hasPriority) return payload;
  const start = (isPadded ? 1 : 0) + (hasPriority ? 5 : 0);
  const end = payload.length - (isPadded ? payload.readUInt8(0) : 0);
  if (end < start) throw new Error('expected padding that fits in its frame, got more');
  return payload.subarray(start, end);
}
