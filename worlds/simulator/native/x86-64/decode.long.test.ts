import { execa } from 'execa';
import { expect, it } from 'vitest';
import { isInstalled } from '../../../../core/testing/programs.ts';
import { isArm64 } from '../../linux/abi.ts';
import { whyMachineUnsupported } from '../support.ts';
import { decodeInstruction } from './decode.ts';

it.skipIf(whyMachineUnsupported() !== null || isArm64 || !isInstalled('cc'))(
  'every instruction of the C library has the length that objdump finds',
  async () => {
    const { stdout: library } = await execa('cc', ['-print-file-name=libc.so.6']);
    const { stdout } = await execa('objdump', ['--disassemble', '--insn-width=15', library]);
    // objdump joins a `wait` (9b) with the next instruction.
    const instructions = [...new Set(stdout.match(/(?<=:\t)(?!9b)(?:[\da-f]{2} )+/g))];
    const wrong = instructions.filter((hex) => {
      const code = Buffer.from(hex.replaceAll(' ', ''), 'hex');
      return decodeInstruction(code, 0)?.end !== code.length;
    });
    expect(instructions.length).toBeGreaterThan(10_000);
    expect(wrong).toEqual([]);
  },
);
