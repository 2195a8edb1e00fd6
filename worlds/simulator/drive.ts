import type { Rng } from '../../core/math/rng.ts';

/**
 * A machine's simulated storage, which outlives its processes: the page cache and the durable
 * content. On power loss, each unsynced name and sector survives independently, as on a worst-case
 * file system.
 */
export interface Drive {
  names(): readonly string[];
  has(name: string): boolean;
  create(name: string): void;
  rename(from: string, to: string): void;
  remove(name: string): void;
  syncNames(): void;
  read(name: string, fromOffset: number): Uint8Array;
  size(file: FileId): number;
  readAt(file: FileId, position: number, lengthBytes: number): Uint8Array;
  append(file: FileId, bytes: Uint8Array): void;
  /** Overwrites or extends the file. A gap is filled with zeros. */
  write(file: FileId, position: number, bytes: Uint8Array): void;
  truncate(file: FileId, lengthBytes: number): void;
  sync(file: FileId): void;
  /**
   * Simulates a failed sync: the unsynced data is dropped, from the cache too, as on some file
   * systems. Others mark it clean and evict it later (Rebello et al., Can Applications Recover from
   * fsync Failures?, ATC '20).
   */
  failSync(file: FileId): void;
  /** Returns a file handle, which stays valid across renames. */
  open(name: string): FileId;
  /** Describes everything that is not durable yet. */
  unsynced(): readonly string[];
  losePower(rng: Rng): void;
  /** Flips one random bit. Returns false if all files are empty. */
  flipBit(rng: Rng): boolean;
  wipe(): void;
}

/** The probabilities of what a power loss does to an unsynced name and an unsynced sector. */
export const powerLossOdds = { keptName: 0.5, lostSector: 0.3 } as const;

/** An opaque file handle. */
export interface FileId {
  readonly content: Content;
}

interface Content {
  cached: Uint8Array;
  lengthBytes: number;
  /** The length of the durable prefix of the cached content. */
  syncedBytes: number;
  /** After an unsynced truncation or overwrite, the durable content instead of that prefix. */
  durable: Uint8Array | null;
}

type Names = Map<string, Content>;

interface Files {
  cached: Names;
  durable: Names;
  /** Directory changes that are not durable yet. */
  unsynced: ((names: Names) => void)[];
}

/** Creates a simulated disk with a page cache, whose unsynced data a power loss can drop. */
export function createDrive(): Drive {
  const files: Files = { cached: new Map(), durable: new Map(), unsynced: [] };
  return {
    names: () => [...files.cached.keys()],
    has: (name) => files.cached.has(name),
    open: (name) => ({ content: contentOf(files, name) }),
    create: (name) => create(files, name),
    rename: (from, to) => rename(files, from, to),
    remove(name) {
      contentOf(files, name);
      changeDirectory(files, (names) => names.delete(name));
    },
    syncNames() {
      files.durable = new Map(files.cached);
      files.unsynced = [];
    },
    read(name, fromOffset) {
      const { cached: bytes, lengthBytes } = contentOf(files, name);
      return bytes.slice(fromOffset, Math.max(fromOffset, lengthBytes));
    },
    size: ({ content }) => content.lengthBytes,
    readAt: ({ content }, position, lengthBytes) =>
      content.cached.slice(position, Math.min(content.lengthBytes, position + lengthBytes)),
    append: ({ content }, bytes) => append(content, bytes),
    write: ({ content }, position, bytes) => write(content, position, bytes),
    truncate({ content }, lengthBytes) {
      content.durable ??= content.cached.slice(0, content.syncedBytes);
      content.lengthBytes = Math.min(content.lengthBytes, lengthBytes);
    },
    sync({ content }) {
      content.syncedBytes = content.lengthBytes;
      content.durable = null;
    },
    failSync: ({ content }) => failSync(content),
    unsynced: () => describeUnsynced(files),
    losePower: (rng) => losePower(files, rng),
    flipBit: (rng) => flipBit(files, rng),
    wipe: () => Object.assign(files, { cached: new Map(), durable: new Map(), unsynced: [] }),
  };
}

function contentOf({ cached }: Files, name: string): Content {
  const content = cached.get(name);
  if (content === undefined) throw new Error(`expected a file ${name}, got none`);
  return content;
}

function changeDirectory(files: Files, act: (names: Names) => void): void {
  act(files.cached);
  files.unsynced.push(act);
}

function create(files: Files, name: string): void {
  if (files.cached.has(name)) throw new Error(`expected no file ${name} yet, got one`);
  const content = durableContent(new Uint8Array(0));
  changeDirectory(files, (names) => names.set(name, content));
}

function rename(files: Files, from: string, to: string): void {
  const content = contentOf(files, from);
  changeDirectory(files, (names) => {
    names.delete(from);
    names.set(to, content);
  });
}

function describeUnsynced({ cached, durable }: Files): readonly string[] {
  return [...cached].flatMap(([name, content]) => {
    const bytes = content.lengthBytes - content.syncedBytes;
    return [
      ...(bytes > 0 ? [`${bytes} bytes of ${name}`] : []),
      ...(durable.get(name) === content ? [] : [`the directory entry of ${name}`]),
    ];
  });
}

function losePower(files: Files, rng: Rng): void {
  const names: Names = new Map(files.durable);
  for (const act of files.unsynced) if (rng.float() < powerLossOdds.keptName) act(names);
  for (const [name, content] of names)
    names.set(name, durableContent(survivingBytes(content, rng)));
  Object.assign(files, { cached: names, durable: new Map(names), unsynced: [] });
}

function failSync(content: Content): void {
  const { durable, syncedBytes } = content;
  if (durable === null) content.lengthBytes = syncedBytes;
  else Object.assign(content, durableContent(durable));
}

function flipBit({ cached }: Files, rng: Rng): boolean {
  const filled = [...cached.values()].filter(({ lengthBytes }) => lengthBytes > 0);
  if (filled.length === 0) return false;
  const { cached: bytes, lengthBytes } = rng.pick(filled);
  const at = rng.int(0, lengthBytes - 1);
  bytes[at] = (bytes[at] ?? 0) ^ (1 << rng.int(0, 7));
  return true;
}

function durableContent(bytes: Uint8Array): Content {
  return { cached: bytes, lengthBytes: bytes.length, syncedBytes: bytes.length, durable: null };
}

const minCapacityBytes = 4096;

function append(content: Content, bytes: Uint8Array): void {
  const needed = content.lengthBytes + bytes.length;
  if (needed > content.cached.length) {
    const larger = new Uint8Array(Math.max(minCapacityBytes, 2 * needed));
    larger.set(content.cached.subarray(0, content.lengthBytes));
    content.cached = larger;
  }
  content.cached.set(bytes, content.lengthBytes);
  content.lengthBytes = needed;
}

function write(content: Content, position: number, bytes: Uint8Array): void {
  if (position < content.syncedBytes)
    content.durable ??= content.cached.slice(0, content.syncedBytes);
  append(content, new Uint8Array(Math.max(0, position + bytes.length - content.lengthBytes)));
  content.cached.set(bytes, position);
}

const sectorBytes = 64;

/** Returns the synced bytes plus a random prefix of the rest, in which some sectors are zeroed. */
function survivingBytes(content: Content, rng: Rng): Uint8Array {
  const { cached, lengthBytes, syncedBytes, durable } = content;
  // An unsynced truncation or overwrite may or may not have become durable.
  if (durable !== null) return rng.float() < 0.5 ? durable : cached.slice(0, lengthBytes);
  const bytes = cached.slice(0, rng.int(syncedBytes, lengthBytes));
  for (let at = syncedBytes; at < bytes.length; at += sectorBytes) {
    if (rng.float() < powerLossOdds.lostSector)
      bytes.fill(0, at, Math.min(bytes.length, at + sectorBytes));
  }
  return bytes;
}
