// Reads 64-bit ELF files: their segments, symbols and functions.
// cspell:ignore dynstr strtab
import { hasFlag, readLong } from '../../linux/abi.ts';
import type { CodeMap, Range } from '../processor.ts';
import { processor } from '../processors.ts';

export const elfMagic = '\u007FELF';
export const segmentTypes = { load: 1, dynamic: 2, interpreter: 3 } as const;
export const sharedObjectType = 3;
export const recordBytes = { header: 64, segment: 56, section: 64, symbol: 24 } as const;

export interface Segment {
  readonly type: number;
  readonly flags: number;
  readonly offset: number;
  readonly address: number;
  readonly fileBytes: number;
  readonly memoryBytes: number;
}

export interface Elf {
  readonly isRelocatable: boolean;
  readonly entry: number;
  readonly segmentsOffset: number;
  readonly segments: readonly Segment[];
  readonly interpreter: string | undefined;
}

/** A function in a symbol table. */
export interface ElfSymbol {
  readonly address: number;
  readonly size: number;
  /** Where the file has `address`. */
  readonly valueOffset: number;
  readonly nameOffset: number;
}

type Section = Readonly<
  Record<'nameOffset' | 'flags' | 'address' | 'offset' | 'size' | 'link', number>
>;

/** Returns undefined unless the file is for the simulated processor. */
export function parseElf(file: Buffer): Elf | undefined {
  if (
    file.length < recordBytes.header ||
    file.toString('latin1', 0, 5) !== `${elfMagic}\u0002` ||
    file.readUInt16LE(18) !== processor.elfMachine
  )
    return undefined;
  const segmentsOffset = readLong(file, 32);
  const segments = listRecords(
    file,
    segmentsOffset,
    file.readUInt16LE(56),
    recordBytes.segment,
  ).map((at) => ({
    type: file.readUInt32LE(at),
    flags: file.readUInt32LE(at + 4),
    offset: readLong(file, at + 8),
    address: readLong(file, at + 16),
    fileBytes: readLong(file, at + 32),
    memoryBytes: readLong(file, at + 40),
  }));
  const interpreter = segments.find(({ type }) => type === segmentTypes.interpreter);
  return {
    isRelocatable: file.readUInt16LE(16) === sharedObjectType,
    entry: readLong(file, 24),
    segmentsOffset,
    segments,
    interpreter: interpreter && readString(file, interpreter.offset),
  };
}

export function readString(file: Buffer, at: number): string {
  return file.toString('latin1', at, file.indexOf(0, at));
}

/** Returns the offsets of a table's records, or none if the file is too short. */
function listRecords(file: Buffer, offset: number, count: number, bytes: number): number[] {
  return offset + count * bytes > file.length
    ? []
    : Array.from({ length: count }, (_, index) => offset + index * bytes);
}

function listSections(file: Buffer): Section[] {
  return listRecords(file, readLong(file, 40), file.readUInt16LE(60), recordBytes.section).map(
    (at) => ({
      nameOffset: file.readUInt32LE(at),
      flags: readLong(file, at + 8),
      address: readLong(file, at + 16),
      offset: readLong(file, at + 24),
      size: readLong(file, at + 32),
      link: file.readUInt32LE(at + 40),
    }),
  );
}

export function findSection(file: Buffer, name: string): Section | undefined {
  const sections = listSections(file);
  const namesOffset = sections[file.readUInt16LE(62)]?.offset ?? 0;
  return sections.find(({ nameOffset }) => readString(file, namesOffset + nameOffset) === name);
}

/** Whether a file defines or needs a symbol whose name ends like this. */
export function namesSymbol(file: Buffer, name: string): boolean {
  return ['.dynstr', '.strtab'].some((table) => {
    const { offset = 0, size = 0 } = findSection(file, table) ?? {};
    return file.subarray(offset, offset + size).includes(`${name}\0`);
  });
}

const functionType = 2;

/** Lists the functions that a file defines. */
export function listSymbols(file: Buffer, table: '.dynsym' | '.symtab'): ElfSymbol[] {
  const section = findSection(file, table);
  if (section === undefined) return [];
  const namesOffset = listSections(file)[section.link]?.offset ?? 0;
  return listRecords(file, section.offset, section.size / recordBytes.symbol, recordBytes.symbol)
    .filter(
      (at) => (file.readUInt8(at + 4) & 15) === functionType && file.readUInt16LE(at + 6) !== 0,
    )
    .map((at) => ({
      address: readLong(file, at + 8),
      size: readLong(file, at + 16),
      valueOffset: at + 8,
      nameOffset: namesOffset + file.readUInt32LE(at),
    }));
}

/** `DW_EH_PE_pcrel | DW_EH_PE_sdata4`, which all compilers use. */
const relativeEncoding = 0x1b;

/** Lists the functions that have unwind information, which even a stripped file keeps. */
function* listUnwindEntries(file: Buffer): Generator<Pick<ElfSymbol, 'address' | 'size'>> {
  const { offset = 0, address = 0, size = 0 } = findSection(file, '.eh_frame') ?? {};
  const usableParents = new Set<number>();
  for (let at = offset; at + 16 <= offset + size; at += 4 + file.readUInt32LE(at)) {
    const parentDistance = file.readUInt32LE(at + 4);
    if (parentDistance === 0 && readAddressEncoding(file, at) === relativeEncoding)
      usableParents.add(at);
    if (usableParents.has(at + 4 - parentDistance))
      yield {
        address: address + (at + 8 - offset) + file.readInt32LE(at + 8),
        size: file.readUInt32LE(at + 12),
      };
  }
}

/** In a common information entry, the encoding is the last byte of the augmentation's data. */
function readAddressEncoding(file: Buffer, at: number): number | undefined {
  const augmentation = readString(file, at + 9);
  const lengthAt = at + 9 + augmentation.length + 4;
  return /^zP?L?R$/.test(augmentation) ? file[lengthAt + file.readUInt8(lengthAt)] : undefined;
}

export function toOffset({ segments }: Elf, wanted: number): number | undefined {
  const segment = segments.find(
    ({ type, address, fileBytes }) =>
      type === segmentTypes.load && wanted >= address && wanted < address + fileBytes,
  );
  return segment && wanted - segment.address + segment.offset;
}

/** `SHF_EXECINSTR` */
const executableSection = 4;

export function mapCode(file: Buffer, elf: Elf): CodeMap {
  const sections = listSections(file)
    .filter(({ flags }) => hasFlag(flags, executableSection))
    .map(({ offset, size }): Range => [offset, Math.min(offset + size, file.length)])
    .sort((one, other) => one[0] - other[0]);
  return { sections, functions: listFunctions(file, elf) };
}

/** Lists the code of all known functions, in order. */
function listFunctions(file: Buffer, elf: Elf): Range[] {
  const ends = new Map<number, number>();
  for (const { address, size } of [...listSymbols(file, '.symtab'), ...listUnwindEntries(file)]) {
    const offset = toOffset(elf, address);
    if (offset !== undefined && size > 0) ends.set(offset, offset + size);
  }
  return [...ends].sort((one, other) => one[0] - other[0]);
}
