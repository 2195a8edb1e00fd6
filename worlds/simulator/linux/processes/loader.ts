// What the kernel needs from a guest in order to run processes.
//
// A process is a record of the kernel: its descriptors, signals, timers and children. Its code runs in
// a real process, which only the guest knows how to start, copy and fill. The native guest implements
// these interfaces in ../../native/loader/.
import type { Rng } from '../../../../core/math/rng.ts';
import type { AddressSpace } from '../address-space.ts';
import type { CallContext } from '../calls/context.ts';
import type { RegularFile } from '../files/inodes.ts';
import type { GuestMemory } from '../guest-memory.ts';
import type { Arguments, Message } from '../protocol.ts';

/** What an `execve` runs. For a script, `program` is its interpreter. */
export interface Executable {
  readonly program: { readonly file: RegularFile };
  readonly args: readonly string[];
}

/** Code, or without a file the main stack. */
export interface Region {
  readonly from: number;
  readonly to: number;
  readonly offset: number;
  readonly protection: number;
  readonly file?: RegularFile;
}

/** The memory and code of a process. It lasts from a `fork` or an `execve` until the next `execve`. */
export interface ProcessImage {
  /** The commands that the guest gets with the next reply. */
  readonly message: Message;
  readonly memory: GuestMemory;
  /** Has only the shared mappings. */
  readonly addressSpace: AddressSpace;
  readonly regions: readonly Region[];
  /** Returns the monotonic time in the middle of a turn, which only the guest knows. */
  readNowNs(): number;
  /** Makes an `mmap` of a file with `MAP_PRIVATE`, and returns its result. */
  mapPrivately(file: RegularFile, args: Arguments): number;
  /** Returns the copy that the guest makes after the reply to its current call. */
  prepareFork(): ProcessImage;
  close(): void;
}

/** The arguments of an `execve`. */
export interface Launch {
  readonly executable: Executable;
  readonly environment: readonly string[];
  /** The sets of blocked and of ignored signals. */
  readonly signalSets: Buffer;
}

export interface LoadOptions extends Launch {
  readonly pid: number;
  readonly stackBytes: number;
  readonly rng: Rng;
}

/** Where a relative path begins. */
export type Place = Pick<CallContext, 'files' | 'cwd'>;

export interface Loader {
  /** Follows the `#!` lines of scripts to a program, or fails as `execve` does. */
  findExecutable(place: Place, path: string, args: readonly string[]): Executable;
  /** Returns the variables that a program gets, which are usually the given ones. */
  adaptEnvironment(launch: Launch): readonly string[];
  /** Starts a real process without a program. */
  createImage(): ProcessImage;
  /** Maps a program into a new image. The program begins in the process's next turn. */
  load(image: ProcessImage, options: LoadOptions): void;
  /** Called when a process opens a file for reading, since the file may contain code. */
  noteOpened(file: RegularFile): void;
}
