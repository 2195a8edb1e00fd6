import { alignDown, alignUp, hasFlag, openFlags } from './abi.ts';
import { AddressRanges } from './address-ranges.ts';
import type { Disk } from './disk/disk.ts';
import { errors, refuse } from './errors.ts';
import { outOfSpace } from './files/content.ts';
import type { RegularFile } from './files/inodes.ts';
import type { OpenFile } from './files/open-file.ts';
import type { GuestMemory, Span } from './guest-memory.ts';
import type { Arguments } from './protocol.ts';

export const protections = { read: 1, write: 2, execute: 4 } as const;
export const mapFlags = {
  shared: 1,
  private: 2,
  fixed: 0x10,
  anonymous: 0x20,
  locked: 0x2000,
  populate: 0x8000,
  fixedIfFree: 0x100000,
} as const;
const remapFlags = { mayMove: 1, fixed: 2 } as const;

/** A range of addresses that shows a file. */
export interface Mapping {
  readonly from: number;
  readonly to: number;
  /** The address that the start of the file would have. */
  readonly base: number;
  readonly opened: OpenFile;
  readonly protection: number;
  /** Whether stores reach the disk. */
  readonly isShared: boolean;
}

const sigbus = 7;

/**
 * The mappings of one process, at addresses that are the same in every run. As in Linux, a shared page
 * is write-protected while it is clean, so that the first store to it faults and makes it dirty.
 */
export class AddressSpace {
  readonly #memory: GuestMemory;
  readonly #disk: Disk;
  #mappings: Mapping[] = [];
  /** Their pages must be protected before the guest runs again. */
  readonly #cleaned = new Set<RegularFile>();
  /** Some of their pages are writable. */
  readonly #dirty = new Set<RegularFile>();
  /** Also those of mappings without a file. */
  #ranges = new AddressRanges();

  constructor(memory: GuestMemory, disk: Disk) {
    this.#memory = memory;
    this.#disk = disk;
    memory.beforeStore = (span) => void this.#makeDirty(span);
  }

  /** Takes over the mappings of the process from which this one was forked. */
  inherit(parent: AddressSpace): void {
    this.#replace([0, 0], parent.#mappings);
    this.#ranges = parent.#ranges.copy();
    for (const file of parent.#dirty) this.#cleaned.add(file);
  }

  /** Returns the parts of the mappings that lie in a span. */
  list([address, length]: Span): Mapping[] {
    const start = alignDown(address, this.#memory.pageBytes);
    const end = this.#alignUp(address + length);
    return this.#mappings
      .filter(({ from, to }) => from < end && start < to)
      .map((mapping) => ({
        ...mapping,
        from: Math.max(start, mapping.from),
        to: Math.min(end, mapping.to),
      }));
  }

  map(
    [wanted, length, protection, given, , offset]: Arguments,
    opened: OpenFile | undefined,
    isWritable: boolean,
  ): number {
    const memory = this.#memory;
    // These two would fill the holes of a file with real memory.
    const flags = given & ~(mapFlags.populate | mapFlags.locked);
    const isShared =
      opened !== undefined && hasFlag(flags, mapFlags.shared) && this.#disk.tracks(opened.inode);
    const fd =
      opened === undefined
        ? -1
        : this.openInGuest(this.#choosePath(opened.getFile(), isWritable), isWritable);
    const place = hasFlag(flags, mapFlags.fixed | mapFlags.fixedIfFree)
      ? wanted
      : this.#place(length);
    const from = this.#execute(
      'mmap',
      place,
      length,
      restrict({ protection, isShared }),
      flags,
      fd,
      offset,
    );
    if (opened !== undefined) memory.execute('close', fd);
    if (from < 0) return from;
    const to = this.#alignUp(from + length);
    this.#ranges.take(from, to);
    this.#replace(
      [from, length],
      opened ? [{ from, to, base: from - offset, opened, protection, isShared }] : [],
    );
    return from;
  }

  unmap([address, length]: Span): number {
    const result = this.prepareOverwrite([address, length]);
    if (result === 0) this.#ranges.release(address, this.#alignUp(address + length));
    return result;
  }

  /** Removes the mappings of a span, but keeps its addresses for one that the caller makes. */
  prepareOverwrite(span: Span): number {
    const result = this.#execute('munmap', ...span);
    if (result === 0) this.#replace(span, []);
    return result;
  }

  remap([address, oldLength, length, flags]: Arguments): number {
    if (hasFlag(flags, ~remapFlags.mayMove)) refuse(`mremap with the flags ${flags}`);
    const [old] = this.list([address, oldLength]);
    // The kernel moves only a range with one protection.
    if (old !== undefined) this.#protect(old);
    const from =
      flags === remapFlags.mayMove && length > oldLength
        ? this.#execute(
            'mremap',
            address,
            oldLength,
            length,
            flags | remapFlags.fixed,
            this.#place(length),
          )
        : this.#memory.execute('mremap', address, oldLength, length, 0);
    if (from < 0) return from;
    this.#ranges.release(address, this.#alignUp(address + oldLength));
    this.#ranges.take(from, this.#alignUp(from + length));
    if (old !== undefined)
      this.#replace(
        [address, oldLength],
        [{ ...old, from, to: this.#alignUp(from + length), base: old.base + from - address }],
      );
    return from;
  }

  setProtection(span: Span, protection: number): number {
    const result = this.#memory.execute('mprotect', ...span, protection);
    if (result < 0) return result;
    const changed = this.list(span).map((mapping) => ({ ...mapping, protection }));
    this.#replace(span, changed);
    for (const mapping of changed) this.#protect(mapping);
    return 0;
  }

  /** Returns the signal that the program gets for a real one, or 0 if it can try again. */
  handleFault(signal: number, address: number): number {
    if (signal !== sigbus) return this.#makeDirty([address, 1]) ? 0 : signal;
    const [page] = this.list([address, 1]);
    const isInFile =
      page !== undefined && page.from - page.base < page.opened.getFile().content.size;
    return isInFile ? refuse(outOfSpace) : signal;
  }

  /** Must be called before the guest continues. */
  protectCleanPages(): void {
    if (this.#cleaned.size === 0) return;
    for (const mapping of this.#mappings)
      if (this.#cleaned.has(mapping.opened.getFile())) this.#protect(mapping);
    this.#cleaned.clear();
  }

  clear(): void {
    for (const { opened } of this.#mappings.splice(0)) opened.inode.release();
  }

  #makeDirty(span: Span): boolean {
    if (this.#mappings.length === 0) return false;
    const parts = this.list(span).filter((mapping) => restrict(mapping) !== mapping.protection);
    for (const { from, to, base, opened, protection } of parts) {
      const file = opened.getFile();
      this.#disk.prepareStore(file, from - base, to - from);
      this.protectCleanPages();
      this.#execute('mprotect', from, to - from, protection);
      if (this.#dirty.has(file)) continue;
      this.#dirty.add(file);
      const protectInOtherProcesses = file.protectPages;
      file.protectPages = () => {
        file.protectPages = undefined;
        protectInOtherProcesses?.();
        this.#dirty.delete(file);
        this.#cleaned.add(file);
      };
    }
    return parts.length > 0;
  }

  #protect(mapping: Mapping): void {
    this.#execute('mprotect', mapping.from, mapping.to - mapping.from, restrict(mapping));
  }

  #replace([address, length]: Span, added: readonly Mapping[]): void {
    const end = this.#alignUp(address + length);
    const mappings = this.#mappings
      .flatMap((old) => [
        { ...old, to: Math.min(old.to, address) },
        { ...old, from: Math.max(old.from, end) },
      ])
      .filter(({ from, to }) => from < to)
      .concat(added);
    for (const { opened } of mappings) opened.inode.retain();
    this.clear();
    this.#mappings = mappings;
  }

  /** Returns a real descriptor, which the caller must close. */
  openInGuest(path: string, isWritable: boolean): number {
    const memory = this.#memory;
    memory.store(memory.scratch, Buffer.from(`${path}\0`));
    const fd = memory.execute('openat', 0, memory.scratch, isWritable ? openFlags.readWrite : 0);
    return fd < 0 ? refuse('more open files than this machine allows') : fd;
  }

  /** A mapping must show later writes, but copying a large file of a runtime would be slow. */
  #choosePath(file: RegularFile, isWritable: boolean): string {
    const original =
      isWritable || this.#disk.holds(file) ? undefined : file.content.getOriginalPath();
    return original ?? file.content.getPath();
  }

  #place(length: number): number {
    return (
      this.#ranges.findFree(length) ?? refuse('more than 23 TiB of shared mappings in one process')
    );
  }

  #alignUp(address: number): number {
    return alignUp(address, this.#memory.pageBytes);
  }

  #execute(...call: Parameters<GuestMemory['execute']>): number {
    const result = this.#memory.execute(...call);
    return result === errors.ENOMEM ? refuse(outOfSpace) : result;
  }
}

/** Returns the real protection of clean pages. */
function restrict({ protection, isShared }: Pick<Mapping, 'protection' | 'isShared'>): number {
  return isShared && hasFlag(protection, protections.write)
    ? (protection & ~protections.write) | protections.read
    : protection;
}
