import { type Timespec, fromName } from '../abi.ts';
import type { Disk } from '../disk/disk.ts';
import type { Slot } from '../disk/journal.ts';
import { fail } from '../errors.ts';
import { Content, type ContentStore, type InitialContent } from './content.ts';
import {
  DescriptorLink,
  Directory,
  type Inode,
  RegularFile,
  Symlink,
  permissions,
} from './inodes.ts';

/** The last component of a path. */
export interface Entry {
  readonly directory: Directory;
  /** It is empty for the root. */
  readonly name: string;
  readonly inode: Inode | undefined;
  readonly hasTrailingSlash: boolean;
}

export interface FileSystemOptions {
  readonly store: ContentStore;
  readonly disk: Disk;
  readonly getWallMs: () => number;
  /** Called after a change, with a description such as `renamed /data/log`. */
  readonly onChange: (description: string) => void;
}

export const maxNameBytes = 255;
const maxSymlinks = 40;

/**
 * The names of one machine's files. They exist only in memory, so no path leads to a file of the real
 * machine. The checks come in the order of Linux's fs/namei.c, which decides between errors.
 */
export class FileSystem {
  readonly root = new Directory(0o755);
  readonly disk: Disk;
  /** The time of the files that the machine starts with. */
  readonly installed: Timespec;
  readonly #options: FileSystemOptions;
  #inodes = 1;

  constructor(options: FileSystemOptions) {
    this.#options = options;
    this.disk = options.disk;
    this.root.links = 1;
    this.installed = this.now();
  }

  now(): Timespec {
    const ms = this.#options.getWallMs();
    return [Math.floor(ms / 1000), Math.floor((ms % 1000) * 1e6)];
  }

  getNumber(inode: Inode): number {
    inode.number ??= ++this.#inodes;
    return inode.number;
  }

  createFile(mode: number, initial?: InitialContent): RegularFile {
    return new RegularFile(mode, new Content(this.#options.store, initial));
  }

  /** Resolves all of a path but its last component, which may be missing. */
  locate(start: Inode, path: string, budget = { symlinks: maxSymlinks }): Entry {
    if (path === '') fail('ENOENT');
    const names = path.split('/').filter(Boolean);
    const last = names.pop() ?? '';
    let inode = path.startsWith('/') ? this.root : start;
    for (const name of names)
      inode = this.follow(lookUp(inode, name, false), false, budget).inode ?? fail('ENOENT');
    return lookUp(inode, last, path.endsWith('/'));
  }

  /** Follows symbolic links, up to an entry that is none. The creation of a file stops at a trailing slash. */
  follow(entry: Entry, isCreation = false, budget = { symlinks: maxSymlinks }): Entry {
    const { directory, inode, hasTrailingSlash } = entry;
    if (!(inode instanceof Symlink) || (isCreation && hasTrailingSlash)) return entry;
    if (budget.symlinks-- === 0) fail('ELOOP');
    if (inode instanceof DescriptorLink) return { ...entry, inode: inode.file };
    return this.follow(
      this.locate(directory, inode.target + (hasTrailingSlash ? '/' : ''), budget),
      isCreation,
      budget,
    );
  }

  /** Returns the file that an entry names. */
  find(entry: Entry, followsLink: boolean): Inode {
    const { inode, hasTrailingSlash } =
      followsLink || entry.hasTrailingSlash ? this.follow(entry) : entry;
    if (inode === undefined) fail('ENOENT');
    if (hasTrailingSlash && !(inode instanceof Directory)) fail('ENOTDIR');
    return inode;
  }

  /** Gives a new or an existing file a name. */
  link(entry: Entry, inode: Inode): void {
    const isNew = inode.parent === undefined && inode !== this.root;
    if (entry.inode !== undefined) fail('EEXIST');
    if (entry.hasTrailingSlash && !(isNew && inode instanceof Directory)) fail('ENOENT');
    demandWritable(entry);
    if (!isNew && inode instanceof Directory) fail('EPERM');
    if (isNew) {
      inode.touch(this.now());
      inode.accessed = inode.modified;
    }
    this.#change('created', toSlot(entry, inode));
  }

  unlink(entry: Entry): void {
    const { inode, hasTrailingSlash } = entry;
    if (inode === undefined) fail('ENOENT');
    if (hasTrailingSlash || isSpecial(entry))
      fail(inode instanceof Directory ? 'EISDIR' : 'ENOTDIR');
    demandWritable(entry);
    if (inode instanceof Directory) fail('EISDIR');
    this.#change('removed', toSlot(entry, undefined));
  }

  removeDirectory(entry: Entry): void {
    const { inode, name } = entry;
    if (name === '') fail('EBUSY');
    if (isSpecial(entry)) fail(name === '.' ? 'EINVAL' : 'ENOTEMPTY');
    if (inode === undefined) fail('ENOENT');
    demandWritable(entry);
    if (!(inode instanceof Directory)) fail('ENOTDIR');
    if (inode.list().size > 0) fail('ENOTEMPTY');
    this.#change('removed', toSlot(entry, undefined));
  }

  rename(from: Entry, to: Entry, mode: 'replace' | 'keep' | 'exchange'): void {
    const isExchange = mode === 'exchange';
    if (isSpecial(from)) fail('EBUSY');
    if (isSpecial(to)) fail(mode === 'keep' ? 'EEXIST' : 'EBUSY');
    const moved = from.inode ?? fail('ENOENT');
    const other = to.inode;
    if (mode === 'keep' && other !== undefined) fail('EEXIST');
    if ((isExchange && other === undefined) || to.directory.links === 0) fail('ENOENT');
    if (to.hasTrailingSlash && !((isExchange ? other : moved) instanceof Directory))
      fail('ENOTDIR');
    if (from.hasTrailingSlash && !(moved instanceof Directory)) fail('ENOTDIR');
    if (to.directory.isWithin(moved)) fail('EINVAL');
    if (from.directory.isWithin(other)) fail(isExchange ? 'EINVAL' : 'ENOTEMPTY');
    if (moved === other) return;
    demandWritable(from);
    demandWritable(to);
    if (
      !isExchange &&
      other !== undefined &&
      moved instanceof Directory !== other instanceof Directory
    )
      fail(moved instanceof Directory ? 'ENOTDIR' : 'EISDIR');
    // A directory that moves gets another `..`.
    for (const inode of isExchange ? [moved, other] : [moved])
      if (inode instanceof Directory && from.directory !== to.directory)
        inode.demand(permissions.write);
    if (!isExchange && other instanceof Directory && other.list().size > 0) fail('ENOTEMPTY');
    this.#change('renamed', toSlot(to, moved), toSlot(from, isExchange ? other : undefined));
  }

  #change(verb: 'created' | 'removed' | 'renamed', ...slots: readonly [Slot, ...Slot[]]): void {
    const now = this.now();
    for (const { directory, before, after } of slots) {
      directory.touch(now);
      for (const inode of [before, after]) if (inode !== undefined) inode.changed = now;
    }
    if (!slots.some(({ directory }) => this.disk.holds(directory))) {
      for (const { before } of slots) before?.retain();
      for (const { directory, name, after } of slots) directory.set(name, after);
      for (const { before } of slots) before?.release();
      return;
    }
    const locate = ({ directory, name }: Slot): string =>
      fromName(`${directory === this.root ? '' : directory.getPath()}/${name}`);
    const path = locate(slots[0]);
    const oldPath = locate(slots[1] ?? slots[0]);
    const change = verb === 'renamed' ? { verb, path, oldPath } : { verb, path };
    this.disk.record?.({ kind: 'file', change });
    this.disk.changeNames(slots);
    this.#options.onChange(`${verb} ${path}`);
  }
}

function lookUp(directory: Inode, name: string, hasTrailingSlash: boolean): Entry {
  if (!(directory instanceof Directory)) fail('ENOTDIR');
  directory.demand(permissions.search);
  if (name.length > maxNameBytes) fail('ENAMETOOLONG');
  let inode: Inode | undefined = directory;
  if (name === '..') inode = directory.parent ?? directory;
  else if (name !== '' && name !== '.') inode = directory.get(name);
  return { directory, name, inode, hasTrailingSlash };
}

export function isSpecial({ name }: Entry): boolean {
  return name === '' || name === '.' || name === '..';
}

function demandWritable({ directory }: Entry): void {
  if (directory.links === 0) fail('ENOENT');
  directory.demand(permissions.write);
}

function toSlot({ directory, name, inode }: Entry, after: Inode | undefined): Slot {
  return { directory, name, before: inode, after };
}
