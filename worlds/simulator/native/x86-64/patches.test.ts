import { expect, it } from 'vitest';
import { findPatches } from './patches.ts';

it.each([
  ['rdrand, cpuid and pause are patched', '48 0f c7 f0 0f a2 f3 90 c3', [1, 4, 6]],
  ['an immediate is left alone', 'b8 0f c7 f0 00 c3', []],
  ['a displacement is left alone', '48 8d 05 0f a2 f3 90 c3', []],
  ['cmpxchg16b is left alone', 'f0 48 0f c7 0f c3', []],
  ['a function with an invalid opcode is left alone', '0f a2 06 c3', []],
  ['a function that ends inside an instruction is left alone', '0f a2 b8 00', []],
])('%s', (_, hex, offsets) => {
  const code = Buffer.from(hex.replaceAll(' ', ''), 'hex');
  expect(findPatches(code, [[0, code.length]]).map(({ offset }) => offset)).toEqual(offsets);
});

it('bytes outside all functions are left alone', () => {
  expect(findPatches(Buffer.from('0fa2c30fa2', 'hex'), [[2, 3]])).toEqual([]);
});
