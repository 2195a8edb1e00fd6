// Finds the instructions that guest/x86-64/instructions.c emulates, and that no kernel can trap.
//
// Their bytes also occur inside other instructions and in data. So a match counts only if its whole
// function decodes, and it is one of that function's instructions.
import type { Patch, Range } from '../processor.ts';
import { type Instruction, decodeInstruction } from './decode.ts';

/** Each gets an invalid opcode of the same length. `random` is rdrand, rdseed and rdpid. */
const opcodes = {
  random: { real: Uint8Array.of(0x0f, 0xc7), patched: Uint8Array.of(0x0f, 0x04) },
  cpuid: { real: Uint8Array.of(0x0f, 0xa2), patched: Uint8Array.of(0x0f, 0x0a) },
  pause: { real: Uint8Array.of(0xf3, 0x90), patched: Uint8Array.of(0x0f, 0x0c) },
} as const;

/** `functions` must be sorted. */
export function findPatches(file: Buffer, functions: readonly Range[]): Patch[] {
  const suspects = new Set<Range>();
  for (const { real } of Object.values(opcodes)) {
    let match = -1;
    for (const range of functions) {
      if (match < range[0]) match = file.indexOf(real, range[0]);
      if (match < 0) break;
      if (match < range[1]) suspects.add(range);
    }
  }
  return [...suspects].flatMap((range) => patchFunction(file, range));
}

function patchFunction(file: Buffer, [from, to]: Range): Patch[] {
  const code = new Uint8Array(file.buffer, file.byteOffset, Math.min(to, file.length));
  const patches: Patch[] = [];
  for (let start = from; start < to;) {
    const instruction = decodeInstruction(code, start);
    if (instruction === undefined) return [];
    const patch = patchInstruction(code, start, instruction);
    if (patch !== undefined) patches.push(patch);
    start = instruction.end;
  }
  return patches;
}

function patchInstruction(
  code: Uint8Array,
  start: number,
  { opcodeAt }: Instruction,
): Patch | undefined {
  const match = ({ real, patched }: typeof opcodes.random, offset: number): Patch | undefined =>
    code[offset] === real[0] && code[offset + 1] === real[1]
      ? { offset, bytes: patched }
      : undefined;
  // With another ModRM, the opcode is one such as cmpxchg16b.
  const hasRandomModRm = (code[opcodeAt + 2] ?? 0) >= 0xf0;
  return (
    match(opcodes.cpuid, start) ??
    match(opcodes.pause, start) ??
    (hasRandomModRm ? match(opcodes.random, opcodeAt) : undefined)
  );
}
