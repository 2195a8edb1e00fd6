import { expect, it } from 'vitest';
import { encodeIntegers } from '../../linux/abi.ts';
import type { Range } from '../processor.ts';
import { findPatches } from './patches.ts';

// As GNU as encodes them.
const instructions: Readonly<Record<string, number>> = {
  'mrs x3, cntvct_el0': 0xd53be043,
  'mrs x20, cntfrq_el0': 0xd53be014,
  'mrs x0, rndr': 0xd53b2400,
  'mrs x1, midr_el1': 0xd5380001,
  'mrs x0, tpidr_el0': 0xd53bd040,
  'mrs x2, ctr_el0': 0xd53b0022,
  'dmb ish': 0xd5033bbf,
  isb: 0xd5033fdf,
  yield: 0xd503203f,
  nop: 0xd503201f,
  ret: 0xd65f03c0,
};

/** Returns the index of each patched instruction. */
function patch(source: string, functions: readonly Range[], sections?: readonly Range[]): number[] {
  const code = encodeIntegers(...source.split('; ').map((name) => instructions[name] ?? 0));
  const patches = findPatches(code, { functions, sections: sections ?? [[0, code.length]] });
  return patches.map(({ offset }) => offset / 4);
}

it('reads of the counter, of random numbers and of the model are patched, and so are pauses', () => {
  const source =
    'mrs x3, cntvct_el0; mrs x20, cntfrq_el0; nop; mrs x0, rndr; mrs x1, midr_el1; yield; isb';
  expect(patch(source, [[0, 28]])).toEqual([0, 1, 3, 4, 5, 6]);
});

it('the thread pointer, the sizes of caches and barriers are left alone', () => {
  expect(patch('mrs x0, tpidr_el0; mrs x2, ctr_el0; dmb ish; ret', [[0, 16]])).toEqual([]);
});

it('a word outside all functions is patched only if a return follows', () => {
  expect(patch('mrs x3, cntvct_el0; ret; mrs x3, cntvct_el0; nop', [])).toEqual([0]);
});

it('a word outside all sections of code is left alone', () => {
  expect(patch('ret; mrs x0, rndr; ret', [], [[0, 4]])).toEqual([]);
});

it('a patch is an undefined instruction that keeps the register', () => {
  const code = encodeIntegers(0xd53be014, 0xd65f03c0);
  const [first] = findPatches(code, { functions: [], sections: [[0, 8]] });
  const patched = Buffer.from(first?.bytes ?? []).readUInt32LE();
  expect([patched >>> 16, patched & 31]).toEqual([0, 20]);
});
