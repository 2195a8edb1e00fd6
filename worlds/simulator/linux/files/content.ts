// The bytes of regular files. Those that are large or that a program maps are kept in real files on a tmpfs.
/* oxlint-disable eslint-js/no-restricted-syntax -- It changes only the files that it has numbered, in a private directory. */
import {
  chmodSync,
  closeSync,
  constants,
  copyFileSync,
  ftruncateSync,
  openSync,
  readSync,
  unlinkSync,
  writeSync,
} from 'node:fs';
/* oxlint-enable eslint-js/no-restricted-syntax */
import { alignDown, alignUp, noData, pageBytes } from '../abi.ts';
import { refuse } from '../errors.ts';

export const outOfSpace =
  'more memory or space in /dev/shm than this machine has (in Docker, raise --shm-size)';
const maxOpenFiles = 128;
const maxBufferedBytes = 1 << 18;

/** Names the real files of a cluster, and keeps a few of them open. */
export class ContentStore implements Disposable {
  /** The files of the real machine that a node has looked up. */
  readonly originalPaths = new Set<string>();
  readonly #directory: string;
  readonly #fds = new Map<string, number>();
  #count = 0;

  constructor(directory: string) {
    this.#directory = directory;
  }

  createPath(): string {
    return `${this.#directory}/${this.#count++}`;
  }

  open(path: string, flags: number = constants.O_RDWR | constants.O_CREAT): number {
    let fd = this.#fds.get(path);
    if (fd !== undefined) return fd;
    if (this.#fds.size === maxOpenFiles) this.close(this.#fds.keys().next().value as string);
    fd = openSync(path, flags, 0o600);
    this.#fds.set(path, fd);
    return fd;
  }

  close(path: string): void {
    const fd = this.#fds.get(path);
    if (fd !== undefined) closeSync(fd);
    this.#fds.delete(path);
  }

  [Symbol.dispose](): void {
    for (const path of this.#fds.keys()) this.close(path);
  }
}

/** What a file holds at first: these bytes, or those of a real file, which is never changed. */
export type InitialContent = Uint8Array | { readonly path: string; readonly length: number };

/** A file as the page cache has it. It is a buffer or an original until it needs a real file of its own. */
export class Content {
  size: number;
  /** Called when it is read or mapped, until it is emptied. */
  onRead: (() => void) | undefined;
  readonly #store: ContentStore;
  readonly #originalPath: string | undefined;
  /** The start of the content, which zeros follow. Undefined if the content is in a real file. */
  #buffer: Buffer | undefined;
  /** The offsets of the pages that are not holes. */
  readonly #pages = new Set<number>();
  /** The ranges of `fallocate`. They stay holes, since preallocated logs would fill the memory. */
  #reserved: (readonly [from: number, to: number])[] = [];
  #path: string | undefined;

  constructor(store: ContentStore, initial: InitialContent = noData) {
    this.#store = store;
    this.size = initial.length;
    if (initial instanceof Uint8Array) {
      this.#buffer = Buffer.from(initial);
      this.#addPages(0, this.size);
    } else {
      this.#originalPath = initial.path;
      store.originalPaths.add(initial.path);
    }
  }

  getPath(): string {
    if (this.#path !== undefined) return this.#path;
    const path = this.#store.createPath();
    const original = this.#originalPath;
    const buffer = this.#buffer ?? noData;
    this.#path = path;
    this.#buffer = undefined;
    if (original === undefined) {
      ftruncateSync(this.#open(), this.size);
      this.#writeFile(0, buffer.subarray(0, this.size));
    } else {
      useSpace(() => copyFileSync(original, path));
      chmodSync(path, 0o600);
      this.#addPages(0, this.size);
    }
    return path;
  }

  /** Returns the real file that it shows, unless it has become a copy. */
  getOriginalPath(): string | undefined {
    return this.#path === undefined ? this.#originalPath : undefined;
  }

  /** Whether it can be read unnoticed, and no store to a mapping can change it. */
  canReadAhead(): boolean {
    return this.#path === undefined && this.onRead === undefined;
  }

  read(offset: number, maxBytes: number): Buffer {
    const bytes = this.inspect(offset, maxBytes);
    if (bytes.length > 0) this.onRead?.();
    return bytes;
  }

  /** Reads for the simulator itself, so that `onRead` is not called. */
  inspect(offset: number, maxBytes: number): Buffer {
    const bytes = Buffer.allocUnsafe(Math.max(0, Math.min(maxBytes, this.size - offset)));
    if (bytes.length === 0) return bytes;
    if (this.#buffer !== undefined) {
      const copied = offset < this.#buffer.length ? this.#buffer.copy(bytes, 0, offset) : 0;
      return copied < bytes.length ? bytes.fill(0, copied) : bytes;
    }
    const original = this.getOriginalPath();
    const fd =
      original === undefined ? this.#open() : this.#store.open(original, constants.O_RDONLY);
    return bytes.subarray(0, readSync(fd, bytes, 0, bytes.length, offset));
  }

  write(offset: number, bytes: Uint8Array): void {
    if (bytes.length === 0) return;
    const end = offset + bytes.length;
    if (this.#buffer === undefined || end > maxBufferedBytes) {
      this.#writeFile(offset, bytes);
    } else {
      if (end > this.#buffer.length)
        this.#buffer = Buffer.concat([this.#buffer], Math.max(end, 2 * this.#buffer.length));
      this.#buffer.set(bytes, offset);
    }
    this.#addPages(offset, end);
    this.size = Math.max(this.size, end);
  }

  resize(size: number): void {
    if (size === 0) this.onRead = undefined;
    if (size === this.size) return;
    if (this.#buffer === undefined) ftruncateSync(this.#open(), size);
    else this.#buffer = this.#buffer.subarray(0, size);
    if (size < this.size) {
      for (const page of this.listPages(alignUp(size), this.size)) this.#pages.delete(page);
      this.#reserved = this.#reserved
        .filter(([from]) => from < size)
        .map(([from, to]) => [from, Math.min(to, size)]);
    }
    this.size = size;
  }

  reserve(from: number, to: number): void {
    this.#reserved.push([alignDown(from), to]);
  }

  hasData(offset: number): boolean {
    if (this.#buffer === undefined) this.getPath();
    return this.#pages.has(alignDown(offset));
  }

  /** Returns how many bytes from an offset on can be written without a new block. */
  countAllocated(offset: number, maxBytes: number): number {
    const isAllocated = (page: number): boolean =>
      this.hasData(page) || this.#reserved.some(([from, to]) => from <= page && page < to);
    let end = alignDown(offset);
    while (end < offset + maxBytes && isAllocated(end)) end += pageBytes;
    return Math.max(0, Math.min(maxBytes, end - offset));
  }

  /** Lists the pages with data that overlap a range, in order. */
  listPages(from: number, to: number): number[] {
    if (this.#buffer === undefined) this.getPath();
    const first = alignDown(from);
    const length = from < to ? Math.ceil((to - first) / pageBytes) : 0;
    return length < this.#pages.size
      ? Array.from({ length }, (_, index) => first + index * pageBytes).filter((page) =>
          this.#pages.has(page),
        )
      : [...this.#pages]
          .filter((page) => first <= page && page < to)
          .sort((one, other) => one - other);
  }

  discard(): void {
    if (this.#path === undefined) return;
    this.#store.close(this.#path);
    unlinkSync(this.#path);
    this.#path = undefined;
  }

  #open(): number {
    return this.#store.open(this.getPath());
  }

  #writeFile(offset: number, bytes: Uint8Array): void {
    const fd = this.#open();
    if (useSpace(() => writeSync(fd, bytes, 0, bytes.length, offset)) < bytes.length)
      refuse(outOfSpace);
  }

  #addPages(from: number, to: number): void {
    for (let page = alignDown(from); page < to; page += pageBytes) this.#pages.add(page);
  }
}

/** The program is not to blame if the real machine runs out of space. */
function useSpace<Result>(act: () => Result): Result {
  try {
    return act();
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'ENOSPC' || code === 'EDQUOT' || code === 'ENOMEM') refuse(outOfSpace);
    throw error;
  }
}
