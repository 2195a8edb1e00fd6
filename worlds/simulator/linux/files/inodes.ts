import { type Timespec, fileTypes } from '../abi.ts';
import { fail } from '../errors.ts';
import type { Content } from './content.ts';
import type { FileLocks } from './locks.ts';

export const permissions = { read: 0o400, write: 0o200, search: 0o100 } as const;

/** A file of any type, apart from its names. */
export class Inode {
  /** One of `fileTypes`. */
  readonly type: number;
  mode: number;
  /** Assigned on first use, so that it does not depend on files that the program never sees. */
  number: number | undefined;
  links = 0;
  /** These are undefined for a file that the machine started with. */
  accessed: Timespec | undefined;
  modified: Timespec | undefined;
  changed: Timespec | undefined;
  /** The time of the real file that it shows. */
  installed: Timespec | undefined;
  locks: FileLocks | undefined;
  /** Where it was last linked. */
  parent: Directory | undefined;
  name = '';
  #holders = 0;

  constructor(type: number, mode: number) {
    this.type = type;
    this.mode = mode;
  }

  getPath(): string {
    if (this.parent === undefined) return '/';
    return `${this.parent.parent === undefined ? '' : this.parent.getPath()}/${this.name}`;
  }

  /** Fails unless the owner has all of these permissions. */
  demand(wanted: number): void {
    if ((this.mode & wanted) !== wanted) fail('EACCES');
  }

  touch(now: Timespec): void {
    this.modified = now;
    this.changed = now;
  }

  /** A name, an open file, a mapping and an entry of the journal each keep the content alive. */
  retain(): void {
    this.#holders++;
  }

  release(): void {
    this.#holders--;
  }

  isReleased(): boolean {
    return this.#holders === 0;
  }
}

export class RegularFile extends Inode {
  readonly content: Content;
  /** Whether it only provides shared memory, and so is on no disk. */
  isSharedMemory = false;
  /** Counts its failed syncs, like Linux's `errseq_t`. */
  failedSyncs = 0;
  /** Set while a program can store to mapped pages unseen. It makes the next store fault again. */
  protectPages: (() => void) | undefined;

  constructor(mode: number, content: Content) {
    super(fileTypes.regular, mode);
    this.content = content;
  }

  override release(): void {
    super.release();
    if (this.isReleased()) this.content.discard();
  }
}

export class Symlink extends Inode {
  readonly target: string;

  constructor(target: string) {
    super(fileTypes.symlink, 0o777);
    this.target = target;
  }
}

/** A link in /proc to an open file. It leads to the file itself, which may have lost its name or never had one. */
export class DescriptorLink extends Symlink {
  readonly file: Inode;

  constructor(file: Inode) {
    super(file.links > 0 ? file.getPath() : `${file.getPath()} (deleted)`);
    this.file = file;
  }
}

/** The entries of a directory that are created only when a program asks for them. */
export interface DirectorySource {
  /** Whether each lookup creates its entry again, as in /proc. */
  readonly isVolatile?: boolean;
  listNames(): readonly string[];
  create(name: string): Inode | undefined;
}

export class Directory extends Inode {
  /** Add the entries that it starts with, on first use. */
  readonly importers: (() => void)[] = [];
  source: DirectorySource | undefined;
  readonly #entries = new Map<string, Inode>();
  /** The names for which the source is not asked again. */
  readonly #settled = new Set<string>();

  constructor(mode: number, source?: DirectorySource) {
    super(fileTypes.directory, mode);
    this.source = source;
  }

  /** Whether all of its entries have been created. */
  isComplete(): boolean {
    return this.importers.length === 0 && this.source === undefined;
  }

  get(name: string): Inode | undefined {
    const { source } = this;
    if (source === undefined) return this.list().get(name);
    if (!this.#settled.has(name)) {
      this.set(name, source.create(name));
      if (source.isVolatile === true) this.#settled.delete(name);
    }
    return this.#entries.get(name);
  }

  list(): ReadonlyMap<string, Inode> {
    if (this.importers.length > 0) for (const addEntries of this.importers.splice(0)) addEntries();
    if (this.source !== undefined)
      for (const name of [...this.#entries.keys(), ...this.source.listNames()]) this.get(name);
    return this.#entries;
  }

  /** Links an inode, or removes a name. */
  set(name: string, inode: Inode | undefined): void {
    const old = this.#entries.get(name);
    if (this.source !== undefined) this.#settled.add(name);
    if (inode === undefined) {
      this.#entries.delete(name);
    } else {
      this.#entries.set(name, inode);
      inode.parent = this;
      inode.name = name;
      inode.links++;
      inode.retain();
    }
    if (old === undefined) return;
    old.links--;
    old.release();
  }

  /** Removes the selected entries below it, among those that were used. A directory stays unless that empties it. */
  prune(isSelected: (path: string, inode: Inode) => boolean): void {
    const prefix = this.parent === undefined ? '' : this.getPath();
    for (const [name, inode] of this.#entries) {
      if (inode instanceof Directory) inode.prune(isSelected);
      const isEmpty = !(inode instanceof Directory) || inode.#entries.size === 0;
      if (isEmpty && isSelected(`${prefix}/${name}`, inode)) this.set(name, undefined);
    }
  }

  /** Removes everything below it. Its source is then asked again for each name. */
  reset(): void {
    this.prune(() => true);
    this.#settled.clear();
  }

  isWithin(other: Inode | undefined): boolean {
    return this === other || this.parent?.isWithin(other) === true;
  }

  /** Yields every name below it with its inode, except in directories that were never used. */
  *walkNames(prefix = ''): Generator<[path: string, inode: Inode]> {
    for (const [name, inode] of this.#entries) {
      yield [`${prefix}/${name}`, inode];
      if (inode instanceof Directory) yield* inode.walkNames(`${prefix}/${name}`);
    }
  }

  /** Yields the files below it, except in directories that were never used. */
  *walk(): Generator<RegularFile> {
    for (const inode of this.#entries.values()) {
      if (inode instanceof RegularFile) yield inode;
      else if (inode instanceof Directory) yield* inode.walk();
    }
  }
}
