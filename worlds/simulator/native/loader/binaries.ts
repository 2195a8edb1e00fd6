// What the simulator must know about a program or a library. A real file is analyzed only once.
// cspell:ignore asan lsan tsan
import { hash } from 'node:crypto';
import type { RegularFile } from '../../linux/files/inodes.ts';
import type { Patch } from '../processor.ts';
import { processor } from '../processors.ts';
import { lockFunctions } from '../protocol.ts';
import {
  type Elf,
  type ElfSymbol,
  listSymbols,
  mapCode,
  namesSymbol,
  parseElf,
  readString,
  toOffset,
} from './elf.ts';

export interface Binary extends Elf {
  readonly patches: readonly Patch[];
  /** In glibc, all versions of each of `lockFunctions`. */
  readonly locks: readonly (readonly ElfSymbol[])[];
  /** AddressSanitizer includes LeakSanitizer. */
  readonly hasLeakSanitizer: boolean;
  readonly hasThreadSanitizer: boolean;
  /** ThreadSanitizer, or Go's detector, which is built from it. */
  readonly hasRaceDetector: boolean;
}

const analyzed = new Map<string, Binary | undefined>();

/** Returns undefined unless the file has code for the simulated processor. */
export function analyzeBinary({ content, installed, name }: RegularFile): Binary | undefined {
  const path = content.getOriginalPath();
  const key =
    path === undefined
      ? hash('sha256', content.read(0, Infinity))
      : [path, content.size, installed].join();
  if (!analyzed.has(key)) analyzed.set(key, analyze(content.read(0, Infinity), name));
  return analyzed.get(key);
}

/** Before version 2.34, glibc had its locks in a library of their own. */
export function mayDefineLocks(name: string): boolean {
  return /^(?:libc\.so\.6|libpthread-[\d.]+so)$/.test(name);
}

function analyze(file: Buffer, name: string): Binary | undefined {
  const elf = parseElf(file);
  if (elf === undefined) return undefined;
  const exported = mayDefineLocks(name) ? listSymbols(file, '.dynsym') : [];
  return {
    ...elf,
    patches: processor.findPatches(file, mapCode(file, elf)),
    hasLeakSanitizer: ['__asan_init', '__lsan_init'].some((each) => namesSymbol(file, each)),
    hasThreadSanitizer: namesSymbol(file, '__tsan_func_entry'),
    hasRaceDetector: namesSymbol(file, '__tsan_init'),
    locks: lockFunctions.map((lock) =>
      exported.filter(({ nameOffset }) => readString(file, nameOffset) === lock),
    ),
  };
}

/** Returns the name of the function at an offset, if the file has a symbol for it. */
export function findFunctionName({ content }: RegularFile, offset: number): string | undefined {
  const file = content.read(0, Infinity);
  const elf = parseElf(file);
  if (elf === undefined) return undefined;
  const symbol = [...listSymbols(file, '.symtab'), ...listSymbols(file, '.dynsym')].find(
    ({ address, size }) => {
      const start = toOffset(elf, address) ?? Infinity;
      return offset >= start && offset < start + size;
    },
  );
  return symbol && readString(file, symbol.nameOffset);
}
