import { decodeUntrusted, encodePayload } from '../../core/wire/frame-payload.ts';
import type { Codec } from './loop.ts';

/** Creates a binary message codec from an encoder and a decoder that throws on malformed input. */
export function createByteCodec(
  encode: (message: unknown) => Uint8Array,
  decodeOrThrow: (payload: Uint8Array) => unknown,
): Codec<Uint8Array> {
  return {
    encode,
    decode(payload) {
      try {
        return decodeOrThrow(payload);
      } catch {
        return undefined;
      }
    },
  };
}

/** Encodes messages as MessagePack. Decoding treats its input as untrusted. */
export const byteCodec = createByteCodec(encodePayload, decodeUntrusted);
