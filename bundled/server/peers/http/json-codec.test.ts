import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { jsonCodec } from './json-codec.ts';

describe('the JSON codec', () => {
  it('round-trips strings with arbitrary bytes, and emits no newlines', async () => {
    const byteString = fc
      .array(fc.integer({ min: 0, max: 255 }))
      .map((codes) => String.fromCharCode(...codes));
    const message = fc.array(
      fc.oneof(
        byteString,
        fc.record({ key: byteString, count: fc.nat(), value: fc.constant(null) }),
      ),
    );
    await fc.assert(
      fc.property(message, (value) => {
        const payload = jsonCodec.encode(value);
        expect(payload.includes(0x0a)).toBe(false);
        expect(jsonCodec.decode(payload)).toEqual(value);
      }),
    );
  });

  it.each([
    ['nothing', ''],
    ['half a message', '{"kind":'],
    ['two messages', '1 2'],
    ['a prototype', '{"a":{"__proto__":{"x":1}}}'],
    ['levels without end', `${'['.repeat(100_000)}${']'.repeat(100_000)}`],
  ])('rejects %s', (_, text) => {
    expect(jsonCodec.decode(Buffer.from(text))).toBeUndefined();
  });
});
