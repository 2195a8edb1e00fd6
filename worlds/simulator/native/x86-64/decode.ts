// Finds the length of an instruction in 64-bit mode, by the opcode maps of Intel's manual (volume 2, appendix A).
//
// A map has a letter for each opcode, which says what follows it:
//   .  nothing      b, w, e, d  1, 2, 3 or 4 bytes     z  2 or 4 bytes    v  2, 4 or 8 bytes    a  an address
//   m  a ModRM      B, Z  a ModRM, then b or z         t, T  a ModRM, then b or z if it is a `test`
//   p  it is a prefix     x  it is invalid, or begins a longer opcode

// cspell:disable
const oneByteMap = [
  'mmmmbzxxmmmmbzxx',
  'mmmmbzxxmmmmbzxx',
  'mmmmbzpxmmmmbzpx',
  'mmmmbzpxmmmmbzpx',
  'pppppppppppppppp',
  '................',
  'xxxmppppzZbB....',
  'bbbbbbbbbbbbbbbb',
  'BZxBmmmmmmmmmmmm',
  '..........x.....',
  'aaaa....bz......',
  'bbbbbbbbvvvvvvvv',
  'BBw.xxBZe.w..bx.',
  'mmmmxxx.mmmmmmmm',
  'bbbbbbbbddxb....',
  'p.pp..tT......mm',
].join('');

const twoByteMap = [
  'mmmmx.....x.xm.B',
  'mmmmmmmmmmmmmmmm',
  'mmmmxxxxmmmmmmmm',
  '......x.xxxxxxxx',
  'mmmmmmmmmmmmmmmm',
  'mmmmmmmmmmmmmmmm',
  'mmmmmmmmmmmmmmmm',
  'BBBBmmm.xmxxmmmm',
  'dddddddddddddddd',
  'mmmmmmmmmmmmmmmm',
  '...mBmmm...mBmmm',
  'mmmmmmmmmmBmmmmm',
  'mmBmBBBm........',
  'mmmmmmmmmmmmmmmm',
  'mmmmmmmmmmmmmmmm',
  'mmmmmmmmmmmmmmmm',
].join('');

// cspell:enable

export interface Instruction {
  /** The position after its legacy and REX prefixes. */
  readonly opcodeAt: number;
  readonly end: number;
}

/** Returns undefined if the bytes are not a known instruction. */
export function decodeInstruction(code: Uint8Array, start: number): Instruction | undefined {
  let opcodeAt = start;
  while (oneByteMap[code[opcodeAt] ?? 0] === 'p') opcodeAt++;
  const [opcodeBytes, form = 'x'] = readOpcode(code, opcodeAt);
  if (form === 'x') return undefined;
  const operandsAt = opcodeAt + opcodeBytes;
  const modRmBytes = 'mBZtT'.includes(form) ? measureModRm(code, operandsAt) : 0;
  const end =
    operandsAt +
    modRmBytes +
    measureImmediate(form, code.subarray(start, opcodeAt), code[operandsAt] ?? 0);
  return end > code.length ? undefined : { opcodeAt, end };
}

function readOpcode(code: Uint8Array, at: number): [length: number, form: string | undefined] {
  const first = code[at] ?? 0;
  const second = code[at + 1] ?? 0;
  switch (first) {
    case 0x0f:
      if (second === 0x38) return [3, 'm'];
      return second === 0x3a ? [3, 'B'] : [2, twoByteMap[second]];
    // The two forms of VEX, and EVEX.
    case 0xc5:
      return [3, getVectorForm(1, code[at + 2])];
    case 0xc4:
      return [4, getVectorForm(second & 0x1f, code[at + 3])];
    case 0x62:
      return [5, getVectorForm(second & 7, code[at + 4])];
    // Anything but `pop` is AMD's XOP.
    case 0x8f:
      return [1, (second & 0x38) === 0 ? 'm' : 'x'];
    default:
      return [1, oneByteMap[first]];
  }
}

function getVectorForm(map: number, opcode = 0): string {
  const zeroUpper = 0x77;
  if (map === 1 && opcode === zeroUpper) return '.';
  if (map === 3 || (map === 1 && twoByteMap[opcode] === 'B')) return 'B';
  return [1, 2, 5, 6].includes(map) ? 'm' : 'x';
}

/** Includes the SIB byte and the displacement. */
function measureModRm(code: Uint8Array, at: number): number {
  const modRm = code[at] ?? 0;
  const mode = modRm >> 6;
  if (mode === 3) return 1;
  const hasSib = (modRm & 7) === 4;
  const base = (hasSib ? (code[at + 1] ?? 0) : modRm) & 7;
  const displacementBytes = mode === 2 || (mode === 0 && base === 5) ? 4 : mode;
  return 1 + Number(hasSib) + displacementBytes;
}

const fixedImmediates: Readonly<Record<string, number>> = { b: 1, B: 1, w: 2, e: 3, d: 4 };

function measureImmediate(form: string, prefixes: Uint8Array, modRm: number): number {
  const isWide = ((prefixes.at(-1) ?? 0) & 0xf8) === 0x48;
  const operandBytes = !isWide && prefixes.includes(0x66) ? 2 : 4;
  const isTest = (modRm & 0x30) === 0;
  switch (form) {
    case 'z':
    case 'Z':
      return operandBytes;
    case 'v':
      return isWide ? 8 : operandBytes;
    case 'a':
      return prefixes.includes(0x67) ? 4 : 8;
    case 't':
      return Number(isTest);
    case 'T':
      return isTest ? operandBytes : 0;
    default:
      return fixedImmediates[form] ?? 0;
  }
}
