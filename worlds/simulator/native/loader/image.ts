import {
  alignUp,
  encodeIntegers,
  encodeLongs,
  fromName,
  hasFlag,
  openFlags,
  readLong,
} from '../../linux/abi.ts';
import { AddressSpace, mapFlags, protections } from '../../linux/address-space.ts';
import type { Disk } from '../../linux/disk/disk.ts';
import { refuse } from '../../linux/errors.ts';
import type { RegularFile } from '../../linux/files/inodes.ts';
import { GuestMemory } from '../../linux/guest-memory.ts';
import type { Channel, Launcher } from '../../linux/launcher.ts';
import { type Arguments, Message } from '../../linux/protocol.ts';
import type { ProcessImage, Region } from '../../linux/processes/loader.ts';
import type { Process } from '../../linux/processes/state.ts';
import type { Patch } from '../processor.ts';
import type { ProgramFiles } from '../program-files.ts';
import { type Symbols, symbolNames } from '../protocol.ts';
import { analyzeBinary, findFunctionName, mayDefineLocks } from './binaries.ts';

export interface ImageOptions {
  readonly launcher: Launcher;
  readonly disk: Disk;
  /** The executable of the guest. */
  readonly guestPath: string;
  readonly programFiles: ProgramFiles;
}

/** Returns the image of a process of the native guest, whose loader creates no other kind. */
export function getImage({ image }: Process): Image {
  return image as Image;
}

/** A real process with the guest in it. */
export class Image implements ProcessImage {
  readonly channel: Channel;
  readonly symbols: Symbols;
  readonly message = new Message();
  readonly memory: GuestMemory;
  readonly addressSpace: AddressSpace;
  readonly regions: Region[] = [];
  readonly #options: ImageOptions;
  #hasLockHooks = false;
  #slowPoint: number | undefined;
  #opened: { readonly path: string; readonly fd: number } | undefined;

  private constructor(options: ImageOptions, channel: Channel, symbols: Symbols) {
    this.#options = options;
    this.channel = channel;
    this.symbols = symbols;
    this.memory = new GuestMemory(channel, this.message);
    this.memory.scratch = symbols.scratch;
    this.memory.pageBytes = symbols.pageBytes;
    this.addressSpace = new AddressSpace(this.memory, options.disk);
  }

  /** Starts a guest, which waits for a program. */
  static start(options: ImageOptions): Image {
    const channel = options.launcher.start({
      executable: options.guestPath,
      args: [],
      environment: {},
    });
    const request = channel.read();
    if (request?.op !== 'start')
      refuse(
        request?.data.toString() ??
          `a machine on which ${options.guestPath} cannot start (status ${channel.close()}), such as one whose kernel has addresses of fewer than 47 bits`,
      );
    const symbols = symbolNames.map((name, index) => [name, readLong(request.data, 8 * index)]);
    return new Image(options, channel, Object.fromEntries(symbols) as Symbols);
  }

  prepareFork(): Image {
    const { memory } = this;
    const open = (path: string, flags: number): number => {
      memory.store(memory.scratch, Buffer.from(`${path}\0`));
      return memory.execute('openat', 0, memory.scratch, flags);
    };
    const channel = this.#options.launcher.prepareFork((requests, replies) => {
      const fds = [open(requests, openFlags.writeOnly), open(replies, 0)];
      if (fds.some((fd) => fd < 0)) refuse('more open files than this machine allows');
      memory.store(memory.scratch, encodeIntegers(...fds));
    });
    const child = new Image(this.#options, channel, this.symbols);
    child.addressSpace.inherit(this.addressSpace);
    child.regions.push(...this.regions);
    child.#hasLockHooks = this.#hasLockHooks;
    child.#opened = this.#opened;
    return child;
  }

  readNowNs(): number {
    return readLong(this.memory.load(this.symbols.now, 8), 0);
  }

  /** Tells the guest which of `stallPoints` to report. */
  setSlowPoint(point: number): void {
    if (point !== this.#slowPoint) this.memory.store(this.symbols.slowPoint, Uint8Array.of(point));
    this.#slowPoint = point;
  }

  reply(result: number): void {
    this.addressSpace.protectCleanPages();
    this.message.add('finish', result);
    this.channel.write(this.message.take());
  }

  /** Maps a file at a fixed address, and patches its code. */
  mapPrivately(file: RegularFile, [from, length, protection, flags, , offset]: Arguments): number {
    const { memory } = this;
    const region = { from, to: alignUp(from + length, memory.pageBytes), offset, protection, file };
    const isCode = hasFlag(protection, protections.execute);
    const patches = this.#listPatches(region).filter(
      (patch) => patch.offset >= offset && patch.offset + patch.bytes.length <= offset + length,
    );
    const original = file.content.getOriginalPath();
    // A node's own files are in /dev/shm, which containers mount with noexec.
    const isCopied = isCode && original === undefined;
    const isChanged = isCopied || patches.length > 0;
    const fd =
      original === undefined
        ? this.addressSpace.openInGuest(file.content.getPath(), false)
        : this.#openOriginal(original);
    const result = memory.execute(
      'mmap',
      from,
      length,
      isChanged ? protections.read | protections.write : protection,
      flags | (isCopied ? mapFlags.anonymous : 0),
      fd,
      offset,
    );
    if (result >= 0 && isCopied) memory.execute('pread64', fd, from, length, offset);
    if (original === undefined) memory.execute('close', fd);
    if (result < 0) return result;
    if (isCode) this.regions.push(region);
    for (const patch of patches) memory.store(from + patch.offset - offset, patch.bytes);
    return (isChanged ? memory.execute('mprotect', from, length, protection) : 0) || from;
  }

  /** Finds the file whose code is at an address. `place` has its path and the offset. */
  findCode(address: number): { file: RegularFile; offset: number; place: string } | undefined {
    const region = this.regions.findLast(({ from, to }) => from <= address && address < to);
    if (region?.file === undefined) return undefined;
    const { file } = region;
    const offset = address - region.from + region.offset;
    return { file, offset, place: `${fromName(file.getPath())}+0x${offset.toString(16)}` };
  }

  /** Names the function and the file that contain an address. */
  locate(address: number): string {
    const code = this.findCode(address);
    if (code === undefined) return `generated code at 0x${address.toString(16)}`;
    const { file, offset, place } = code;
    const name = file.isReleased() ? undefined : findFunctionName(file, offset);
    return name === undefined ? place : `${name} at ${place}`;
  }

  close(): void {
    this.channel.hangUp();
    // The pipes are used again, so the process must have closed them.
    while (this.channel.read() !== null);
    this.channel.close();
    this.addressSpace.clear();
  }

  /** Keeps the latest file of the real machine open, because a binary has several segments. */
  #openOriginal(path: string): number {
    if (this.#opened?.path === path) return this.#opened.fd;
    if (this.#opened !== undefined) this.memory.execute('close', this.#opened.fd);
    this.#opened = { path, fd: this.addressSpace.openInGuest(path, false) };
    return this.#opened.fd;
  }

  #listPatches({ file, from, offset, protection }: Required<Region>): Patch[] {
    const hooks =
      offset === 0 && !this.#hasLockHooks && mayDefineLocks(file.name)
        ? this.#hookLocks(file, from)
        : [];
    const binary = hasFlag(protection, protections.execute) ? analyzeBinary(file) : undefined;
    if (binary === undefined) return hooks;
    this.#options.programFiles.addCode(file, binary);
    return [...hooks, ...binary.patches];
  }

  /** Points the symbols of the lock functions into the guest, before the dynamic linker reads them. */
  #hookLocks(library: RegularFile, base: number): Patch[] {
    const { memory, symbols } = this;
    this.#hasLockHooks = true;
    return (analyzeBinary(library)?.locks ?? []).flatMap((versions, index) =>
      versions.map(({ address, valueOffset }) => {
        const hook = readLong(memory.load(symbols.lockHooks + 8 * index, 8), 0);
        memory.store(symbols.lockFunctions + 8 * index, encodeLongs(base + address));
        return { offset: valueOffset, bytes: encodeLongs(hook - base) };
      }),
    );
  }
}
