// The least shared object that glibc, musl and Go accept as a vDSO. It has no code: its symbols point
// into the guest, so that a program reads the virtual clock without a trap.
import { encodeIntegers, encodeLongs, pageBytes } from '../../linux/abi.ts';
import { processor } from '../processors.ts';
import type { Symbols } from '../protocol.ts';
import { elfMagic, recordBytes, segmentTypes, sharedObjectType } from './elf.ts';
import { addresses } from './layout.ts';

const functions = ['clock_gettime', 'gettimeofday', 'time'] as const;
const libraryName = 'linux-vdso.so.1';
const { prefix } = processor.vdso;
const version = { ...processor.vdso.version, index: 2 } as const;
const names = [
  '',
  version.name,
  libraryName,
  ...functions.map((name) => `${prefix}${name}`),
  '',
].join('\0');

const offsets = {
  dynamic: 256,
  hash: 512,
  symbols: 640,
  names: 768,
  definition: 896,
  versions: 960,
} as const;
const tags = {
  hash: 4,
  names: 5,
  symbols: 6,
  namesBytes: 10,
  libraryName: 14,
  versions: 0x6ffffff0,
  definition: 0x6ffffffc,
} as const;
const readable = 4;
const globalFunction = 0x12;

function encodeShorts(...values: readonly number[]): Buffer {
  return Buffer.from(Uint16Array.from(values).buffer);
}

function encodeSegment(type: number, offset: number, bytes: number): Buffer {
  return Buffer.concat([
    encodeIntegers(type, readable),
    encodeLongs(offset, offset, offset, bytes, bytes, 8),
  ]);
}

export function createVdso(symbols: Symbols): Buffer {
  const page = Buffer.alloc(pageBytes);
  const put = (offset: number, ...parts: readonly Buffer[]): void =>
    page.set(Buffer.concat(parts), offset);
  put(
    0,
    Buffer.from(`${elfMagic}\u0002\u0001\u0001`.padEnd(16, '\0')),
    encodeShorts(sharedObjectType, processor.elfMachine, 1, 0),
    encodeLongs(0, recordBytes.header, 0),
    encodeShorts(0, 0, recordBytes.header, recordBytes.segment, 2, 0, 0, 0),
    encodeSegment(segmentTypes.load, 0, pageBytes),
    encodeSegment(segmentTypes.dynamic, offsets.dynamic, offsets.hash - offsets.dynamic),
  );
  put(
    offsets.dynamic,
    ...(['hash', 'names', 'symbols', 'versions', 'definition'] as const).map((table) =>
      encodeLongs(tags[table], offsets[table]),
    ),
    encodeLongs(tags.namesBytes, names.length),
    encodeLongs(tags.libraryName, names.indexOf(libraryName)),
  );
  // One bucket, whose chain leads from the last symbol to the first.
  put(
    offsets.hash,
    encodeIntegers(1, functions.length + 1, functions.length, 0, ...functions.keys()),
  );
  for (const [index, name] of functions.entries()) {
    put(
      offsets.symbols + (index + 1) * recordBytes.symbol,
      encodeIntegers(names.indexOf(`${prefix}${name}`)),
      encodeShorts(globalFunction, 1),
      encodeLongs(symbols[name] - addresses.vdso, 1),
    );
  }
  put(offsets.names, Buffer.from(names));
  // An `Elf64_Verdef` of 20 bytes, and its `Elf64_Verdaux`.
  put(
    offsets.definition,
    encodeShorts(1, 0, version.index, 1),
    encodeIntegers(version.hash, 20, 0, names.indexOf(version.name), 0),
  );
  put(offsets.versions, encodeShorts(0, ...functions.map(() => version.index)));
  return page;
}
