// cspell:ignore EXECFN
import { fromName } from '../../linux/abi.ts';
import { fail, refuse } from '../../linux/errors.ts';
import { RegularFile, permissions } from '../../linux/files/inodes.ts';
import type { Executable, Place } from '../../linux/processes/loader.ts';
import { type Binary, analyzeBinary } from './binaries.ts';
import { elfMagic } from './elf.ts';

export interface BinaryFile {
  readonly file: RegularFile;
  readonly binary: Binary;
}

export interface ElfExecutable extends Executable {
  /** What was passed to `execve`. A program with many names finds its own in this (`AT_EXECFN`). */
  readonly path: string;
  readonly program: BinaryFile;
  /** The dynamic linker. */
  readonly interpreter: BinaryFile | undefined;
}

/** How a program for macOS begins, for one processor and for several. */
const machMagics = ['\u00CF\u00FA\u00ED\u00FE', '\u00CA\u00FE\u00BA\u00BE'];
const maxFirstLineBytes = 256;
const maxNestedScripts = 4;

/** Follows the `#!` lines of scripts to a program, or fails as `execve` does. */
export function findExecutable(
  place: Place,
  path: string,
  args: readonly string[],
  depth = 0,
): ElfExecutable {
  const file = findFile(place, path);
  const start = file.content.read(0, maxFirstLineBytes).toString('latin1');
  const [, runner, argument = ''] = /^#![ \t]*([^ \t\n]+)([^\n]*)/.exec(start) ?? [];
  if (runner !== undefined) {
    if (depth > maxNestedScripts) fail('ELOOP');
    const words = [runner, argument.trim(), path].filter(Boolean);
    return { ...findExecutable(place, runner, [...words, ...args.slice(1)], depth + 1), path };
  }
  if (machMagics.includes(start.slice(0, 4)))
    refuse(`a program for macOS (${fromName(file.getPath())}; build it for Linux)`);
  if (!start.startsWith(elfMagic)) fail('ENOEXEC');
  const program = readBinary(file);
  const { interpreter } = program.binary;
  return {
    path,
    program,
    interpreter: interpreter === undefined ? undefined : readBinary(findFile(place, interpreter)),
    args,
  };
}

function findFile({ files, cwd }: Place, path: string): RegularFile {
  const file = files.find(files.locate(cwd, path), true);
  if (!(file instanceof RegularFile)) fail('EACCES');
  file.demand(permissions.search);
  return file;
}

function readBinary(file: RegularFile): BinaryFile {
  return {
    file,
    binary:
      analyzeBinary(file) ??
      refuse(`a program for another processor (${fromName(file.getPath())})`),
  };
}
