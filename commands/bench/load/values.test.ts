import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { minValueBytes, createValueCodec } from './values.ts';

const numbers = fc.oneof(fc.nat(), fc.integer({ min: 0, max: Number.MAX_SAFE_INTEGER }));
const sizes = fc.integer({ min: minValueBytes, max: 2000 });

it('a value has the requested size and decodes to its number', async () => {
  await fc.assert(
    fc.property(sizes, numbers, (bytes, number) => {
      const { textOf, numberOf } = createValueCodec(bytes);
      const text = textOf(number);
      expect(text).toHaveLength(bytes);
      expect(numberOf(text)).toBe(number);
    }),
  );
});

it('changing any byte makes a value unknown or a different number', async () => {
  await fc.assert(
    fc.property(sizes, numbers, fc.nat(), (bytes, number, place) => {
      const { textOf, numberOf } = createValueCodec(bytes);
      const text = textOf(number);
      const at = place % bytes;
      const damaged = `${text.slice(0, at)}\x00${text.slice(at + 1)}`;
      expect(numberOf(damaged)).toBe(-2);
    }),
  );
});

it.each([
  '',
  ':',
  'abc',
  'x'.repeat(16),
  '00000001:abcdefg',
  '-1:abcdefghijklm',
  ' 1:abcdefghijklm',
])('a string that no client writes has no number: %j', (text) => {
  expect(createValueCodec(16).numberOf(text)).toBe(-2);
});

it('a size too small for unique values is rejected', () => {
  expect(() => createValueCodec(11)).toThrow('expected values of at least 12 bytes');
});
