import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { createCopyingCodec } from './message-codec.ts';

/** Enough messages that some are encoded to bytes. */
const many = 200;

// Normalizes through JSON, which, like the wire format, has no negative zero.
const plain = fc
  .jsonValue({ maxDepth: 4 })
  .map((value) => JSON.stringify(value))
  .filter((text) => !text.includes('__proto__'))
  .map((text): unknown => JSON.parse(text));

describe('messages between simulated nodes', () => {
  it('arrive unchanged, whether copied or encoded', async () => {
    await fc.assert(
      fc.property(plain, (message) => {
        const codec = createCopyingCodec();
        for (let at = 0; at < many; at++) {
          expect(codec.decode(codec.encode(message))).toStrictEqual(message);
        }
      }),
      { numRuns: 30 },
    );
  });

  it('share no data with their source or their duplicate', () => {
    const codec = createCopyingCodec();
    for (let at = 0; at < many; at++) {
      const entries = [{ term: 1, command: { key: 'k', value: undefined } }];
      const message = { kind: 'append', entries };
      const parcel = codec.encode(message);
      const duplicate = codec.duplicate(parcel);
      entries[0]!.term = 2;
      (codec.decode(parcel) as typeof message).entries.pop();
      expect(codec.decode(duplicate)).toStrictEqual({
        kind: 'append',
        entries: [{ term: 1, command: { key: 'k', value: undefined } }],
      });
    }
  });

  it.each([
    ['a function', { act: () => 1 }, 'got [object Function]'],
    ['a large integer', [1n], 'got [object BigInt]'],
    ['a map', { votes: new Map() }, 'got [object Map]'],
    ['bytes', { data: Uint8Array.of(1) }, 'got [object Uint8Array]'],
    ['a field that sets a prototype', JSON.parse('[{ "__proto__": null }]'), 'got __proto__'],
    ['an object of a class', { error: new Error('x') }, 'got [object Error]'],
  ])('are rejected if they contain %s, which cannot be serialized', (_, message, reason) => {
    const codec = createCopyingCodec();
    codec.encode('the first goes through bytes');
    expect(() => codec.encode(message)).toThrow(reason);
  });
});
