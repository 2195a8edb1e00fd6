// Does the work of `execve` in a new guest, with fixed addresses and seeded random bytes.
import type { Rng } from '../../../../core/math/rng.ts';
import { alignDown, alignUp, encodeLongs, hasFlag, userId } from '../../linux/abi.ts';
import { mapFlags, protections } from '../../linux/address-space.ts';
import { refuse } from '../../linux/errors.ts';
import { drawBytes } from '../../linux/files/devices.ts';
import { processor } from '../processors.ts';
import { type Segment, recordBytes, segmentTypes } from './elf.ts';
import type { BinaryFile, ElfExecutable } from './executable.ts';
import type { Image } from './image.ts';
import { addresses } from './layout.ts';
import { createVdso } from './vdso.ts';

interface ProgramLayout extends ElfExecutable {
  readonly environment: readonly string[];
  readonly stackBytes: number;
  readonly rng: Rng;
}

const fixed = mapFlags.private | mapFlags.fixed;
const readWrite = protections.read | protections.write;
/** The room for strings is a multiple of this, so that a longer variable rarely moves the stack. */
const stringsUnitBytes = 1 << 16;

const auxiliaryTypes = {
  segments: 3,
  segmentBytes: 4,
  segmentCount: 5,
  pageBytes: 6,
  interpreter: 7,
  entry: 9,
  user: 11,
  effectiveUser: 12,
  group: 13,
  effectiveGroup: 14,
  platform: 15,
  capabilities: 16,
  ticksPerSecond: 17,
  isSecure: 23,
  random: 25,
  path: 31,
  vdso: 33,
} as const;

export function loadProgram(
  image: Image,
  options: ProgramLayout,
): Record<'entry' | 'stackPointer', number> {
  const { program, interpreter, stackBytes } = options;
  const base = mapBinary(image, program, addresses.program);
  const entry =
    interpreter === undefined
      ? base + program.binary.entry
      : mapBinary(image, interpreter, addresses.interpreter) + interpreter.binary.entry;
  mapZeros(image, addresses.vdso, addresses.vdso + image.memory.pageBytes);
  image.memory.store(addresses.vdso, createVdso(image.symbols));
  mapZeros(image, addresses.stackEnd - stackBytes, addresses.stackEnd);
  image.regions.push({
    from: addresses.stackEnd - stackBytes,
    to: addresses.stackEnd,
    offset: 0,
    protection: readWrite,
  });
  return { entry, stackPointer: fillStack(image, options, base) };
}

function check(result: number): void {
  if (result < 0) refuse(`a program that this machine cannot map (error ${-result})`);
}

function mapZeros({ memory }: Image, from: number, to: number): void {
  if (from < to)
    check(memory.execute('mmap', from, to - from, readWrite, fixed | mapFlags.anonymous, -1, 0));
}

/** Returns what was added to the file's addresses. */
function mapBinary(image: Image, { file, binary }: BinaryFile, place: number): number {
  const { pageBytes } = image.memory;
  const base = binary.isRelocatable ? place : 0;
  for (const segment of binary.segments.filter(({ type }) => type === segmentTypes.load)) {
    const { address, offset, fileBytes, memoryBytes } = segment;
    const from = alignDown(base + address, pageBytes);
    const fileEnd = fileBytes === 0 ? from : base + address + fileBytes;
    const pageEnd = alignUp(fileEnd, pageBytes);
    const pageOffset = alignDown(offset, pageBytes);
    const protection = getProtection(segment);
    if (fileBytes > 0 && (address - offset) % pageBytes !== 0)
      refuse(
        `a program that is linked for smaller pages than the ${pageBytes / 1024} KiB of this kernel`,
      );
    if (fileBytes > 0)
      check(image.mapPrivately(file, [from, fileEnd - from, protection, fixed, 0, pageOffset]));
    if (memoryBytes > fileBytes && hasFlag(protection, protections.write))
      image.memory.store(fileEnd, new Uint8Array(pageEnd - fileEnd));
    mapZeros(image, pageEnd, base + address + memoryBytes);
  }
  return base;
}

function getProtection({ flags }: Segment): number {
  return (
    protections.read | (flags & protections.write) | (hasFlag(flags, 1) ? protections.execute : 0)
  );
}

/** Stores the arguments, the environment and the auxiliary vector. Returns the stack pointer. */
function fillStack(
  { memory }: Image,
  { path: givenPath, program, interpreter, args, environment, rng }: ProgramLayout,
  base: number,
): number {
  const strings = [
    Buffer.from(drawBytes(16, rng)).toString('latin1'),
    processor.platformName,
    givenPath,
    ...args,
    ...environment,
  ];
  const text = Buffer.from(`${strings.join('\0')}\0`, 'latin1');
  const textAddress = addresses.stackEnd - alignUp(text.length, stringsUnitBytes);
  let next = textAddress;
  const [random = 0, platform = 0, path = 0, ...pointers] = strings.map(({ length }) => {
    const address = next;
    next += length + 1;
    return address;
  });
  const { segments, segmentsOffset, entry } = program.binary;
  const { address = 0, offset = 0 } =
    segments.findLast(
      (each) =>
        each.type === segmentTypes.load &&
        each.offset <= segmentsOffset &&
        segmentsOffset < each.offset + each.fileBytes,
    ) ?? {};
  const auxiliary: Record<keyof typeof auxiliaryTypes, number> = {
    segments: base + address + segmentsOffset - offset,
    segmentBytes: recordBytes.segment,
    segmentCount: segments.length,
    pageBytes: memory.pageBytes,
    interpreter: interpreter === undefined ? 0 : addresses.interpreter,
    entry: base + entry,
    user: userId,
    effectiveUser: userId,
    group: userId,
    effectiveGroup: userId,
    platform,
    capabilities: processor.getHardwareCapabilities(),
    ticksPerSecond: 100,
    isSecure: 0,
    random,
    path,
    vdso: addresses.vdso,
  };
  const table = Buffer.concat([
    encodeLongs(args.length, ...pointers.slice(0, args.length), 0),
    encodeLongs(...pointers.slice(args.length), 0),
    ...Object.entries(auxiliaryTypes).map(([name, type]) =>
      encodeLongs(type, auxiliary[name as keyof typeof auxiliary]),
    ),
    encodeLongs(0, 0),
  ]);
  const stackPointer = textAddress - alignUp(table.length);
  memory.store(textAddress, text);
  memory.store(stackPointer, table);
  return stackPointer;
}
