// Finds the instructions that guest/arm64/instructions.c emulates.
//
// Every instruction is an aligned word, so nothing needs decoding. But a section of code also holds
// constants, which must not change. A match therefore counts only if it is in a known function, or if a
// `ret` follows soon. The second rule finds functions in assembly, such as OpenSSL's read of the counter.
import { encodeIntegers } from '../../linux/abi.ts';
import type { CodeMap, Patch } from '../processor.ts';

const instructionBytes = 4;
const registerBits = 5;
const registerField = 31;
/** All of them are system instructions, which have this as their highest byte. */
const systemByte = 0xd5;
const returnInstruction = 0xd65f03c0;
/** The more words are searched, the likelier it is that a constant happens to be a `ret`. */
const maxBytesToReturn = 256;

/** Each becomes a `udf`, whose operand is its kind and its register. */
const kinds = { counter: 0x540, frequency: 0x541, random: 0x542, model: 0x543, pause: 0x544 };

/** By the instruction, with all bits of its register set. */
const kindsByInstruction = new Map([
  // `mrs` of cntvct_el0, cntvctss_el0 and cntfrq_el0.
  [0xd53be05f, kinds.counter],
  [0xd53be0df, kinds.counter],
  [0xd53be01f, kinds.frequency],
  // `mrs` of rndr, rndrrs and midr_el1.
  [0xd53b241f, kinds.random],
  [0xd53b243f, kinds.random],
  [0xd538001f, kinds.model],
  // `yield`, `wfe` and `isb`, the last of which is Rust's hint for a spinning loop.
  [0xd503203f, kinds.pause],
  [0xd503205f, kinds.pause],
  [0xd5033fdf, kinds.pause],
]);

export function findPatches(file: Buffer, { sections, functions }: CodeMap): Patch[] {
  const patches: Patch[] = [];
  for (const [from, to] of sections) {
    for (let offset = from; offset + instructionBytes <= to; offset += instructionBytes) {
      if (file[offset + 3] !== systemByte) continue;
      const instruction = file.readUInt32LE(offset);
      const kind = kindsByInstruction.get((instruction | registerField) >>> 0);
      if (kind === undefined) continue;
      const isCode =
        isBeforeReturn(file, offset, to) ||
        functions.some(([start, end]) => start <= offset && offset < end);
      const patched = (kind << registerBits) | (instruction & registerField);
      if (isCode) patches.push({ offset, bytes: encodeIntegers(patched) });
    }
  }
  return patches;
}

function isBeforeReturn(file: Buffer, offset: number, sectionEnd: number): boolean {
  const end = Math.min(offset + maxBytesToReturn, sectionEnd);
  for (let at = offset; at + instructionBytes <= end; at += instructionBytes)
    if (file.readUInt32LE(at) === returnInstruction) return true;
  return false;
}
