import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { encodeFrame, createFrameReader } from './frame.ts';

/** Splits the bytes at arbitrary offsets. */
function pieces(bytes: Uint8Array, cuts: readonly number[]): Uint8Array[] {
  const places = [...cuts.map((cut) => cut % (bytes.length + 1)), 0, bytes.length];
  const sorted = places.sort((one, other) => one - other);
  return sorted.slice(1).map((end, at) => bytes.slice(sorted[at], end));
}

describe('frames', () => {
  it('are read back unchanged, however the stream is chunked', async () => {
    await fc.assert(
      fc.property(
        fc.array(fc.uint8Array({ maxLength: 300 }), { maxLength: 8 }),
        fc.array(fc.nat(), { maxLength: 20 }),
        (payloads, cuts) => {
          const stream = Buffer.concat(payloads.map((payload) => encodeFrame(payload)));
          const reader = createFrameReader(300);
          const got: number[][] = [];
          for (const piece of pieces(stream, cuts)) {
            reader.push(piece);
            for (let next = reader.next(); next !== null; next = reader.next()) got.push([...next]);
          }
          expect(got).toEqual(payloads.map((payload) => [...payload]));
          expect(reader.heldBytes).toBe(0);
        },
      ),
    );
  });

  it('are rejected by their declared length before the payload arrives', () => {
    const reader = createFrameReader(1000);
    reader.push(Uint8Array.of(0, 0, 3, 0xe9));
    expect(() => reader.next()).toThrow('expected frames of at most 1000 bytes, got one of 1001');
  });

  it('use memory only for received bytes, whatever length they declare', () => {
    const reader = createFrameReader(1 << 30);
    reader.push(Uint8Array.of(0x3f, 0, 0, 0, 1, 2, 3));
    expect(reader.next()).toBeNull();
    expect(reader.heldBytes).toBeLessThan(100);
  });

  it('do not retain a large chunk for a small remainder', () => {
    const reader = createFrameReader(1 << 20);
    reader.push(Buffer.concat([encodeFrame(new Uint8Array(60_000)), Uint8Array.of(0, 0)]));
    expect(reader.next()).toHaveLength(60_000);
    expect(reader.next()).toBeNull();
    expect(reader.heldBytes).toBe(2);
  });
});
