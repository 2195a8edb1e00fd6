import { decodeUntrusted, encodePayload } from '../../../../core/wire/frame-payload.ts';
import { frameHeaderBytes, encodeFrame } from '../../../../core/wire/frame.ts';
import { type UnverifiedHello, type Hello, magic, version } from '../hello.ts';

/** The first byte of a frame gives its kind. */
export const frameKinds = {
  hello: 1,
  welcome: 2,
  refusal: 3,
  ping: 4,
  pong: 5,
  message: 6,
} as const;

/** Maximum frame size before the handshake is complete. */
export const maxHandshakeBytes = 8 << 10;

export const welcomeFrame = encodeFrame(Uint8Array.of(frameKinds.welcome));
export const pingFrame = encodeFrame(Uint8Array.of(frameKinds.ping));
export const pongFrame = encodeFrame(Uint8Array.of(frameKinds.pong));

/** Encodes the handshake frame that opens a peer connection. */
export function encodeHelloFrame(hello: Hello): Uint8Array {
  return encodeFrame(
    Uint8Array.of(frameKinds.hello),
    encodePayload({ magic, version, cluster: hello.cluster, from: hello.from, to: hello.to }),
  );
}

/** Parses a hello frame. Returns null for any other frame. */
export function parseHelloFrame(frame: Uint8Array): UnverifiedHello | null {
  if (frame[0] !== frameKinds.hello) return null;
  try {
    const value = decodeUntrusted(frame.subarray(1));
    return typeof value === 'object' ? value : null;
  } catch {
    return null;
  }
}

/** Encodes the frame that rejects a handshake. */
export function encodeRefusalFrame(reason: string): Uint8Array {
  return encodeFrame(Uint8Array.of(frameKinds.refusal), encodePayload(reason));
}

/** Decodes the reason from a handshake rejection, truncated to 500 characters. */
export function decodeRefusalReason(frame: Uint8Array): string {
  const reason = decodeUntrusted(frame.subarray(1));
  return typeof reason === 'string' ? reason.slice(0, 500) : 'no reason given';
}

/** Encodes several messages as consecutive frames, with a single copy. */
export function encodeMessageFrames(payloads: readonly Uint8Array[]): Uint8Array {
  const overhead = frameHeaderBytes + 1;
  const size = payloads.reduce((sum, payload) => sum + overhead + payload.length, 0);
  const frames = Buffer.allocUnsafe(size);
  let at = 0;
  for (const payload of payloads) {
    frames.writeUInt32BE(payload.length + 1, at);
    frames[at + frameHeaderBytes] = frameKinds.message;
    frames.set(payload, at + overhead);
    at += overhead + payload.length;
  }
  return frames;
}
