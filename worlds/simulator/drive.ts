import type { Rng } from '../../core/math/rng.ts';
import type { FileSystemRules } from '../../core/simulation/environment.ts';

/**
 * A machine's simulated storage, which outlives its processes: the page cache and the durable
 * content. On power loss, each unsynced sector survives independently. So does each change of a name
 * under the rules of POSIX, whereas ext4 saves those changes in order. A name with slashes is a path,
 * and one that ends with a slash is a directory.
 */
export interface Drive {
  names(): readonly string[];
  has(name: string): boolean;
  create(name: string): void;
  rename(from: string, to: string): void;
  remove(name: string): void;
  /** Syncs one directory, such as `/data/`. Default: that of the names without a slash. */
  syncNames(directory?: string): void;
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
  /** The last change of a name before the content was last modified. */
  modifiedAfter?: NameChange | undefined;
}

type Names = Map<string, Content>;

/** An atomic change of a directory, or of two. */
interface NameChange {
  readonly content: Content;
  readonly names: readonly string[];
  readonly apply: (names: Names) => void;
}

interface Files {
  readonly isOrdered: boolean;
  cached: Names;
  durable: Names;
  /** Directory changes that are not durable yet. */
  unsynced: NameChange[];
}

/** Creates a simulated disk with a page cache, whose unsynced data a power loss can drop. */
export function createDrive(rules: FileSystemRules = 'posix'): Drive {
  const isOrdered = rules === 'ext4';
  const files: Files = { isOrdered, cached: new Map(), durable: new Map(), unsynced: [] };
  const modify = ({ content }: FileId): Content => {
    content.modifiedAfter = files.unsynced.at(-1);
    return content;
  };
  return {
    names: () => [...files.cached.keys()],
    has: (name) => files.cached.has(name),
    open: (name) => ({ content: contentOf(files, name) }),
    create: (name) => create(files, name),
    rename: (from, to) => rename(files, from, to),
    remove(name) {
      const content = contentOf(files, name);
      changeDirectory(files, { content, names: [name], apply: (names) => names.delete(name) });
    },
    syncNames(directory = '') {
      // In a journal, a directory's own creation comes before its sync.
      const isRequired = (name: string): boolean =>
        getParent(name) === directory || (isOrdered && name === directory);
      saveChanges(files, ({ names }) => names.some(isRequired));
    },
    read(name, fromOffset) {
      const { cached: bytes, lengthBytes } = contentOf(files, name);
      return bytes.slice(fromOffset, Math.max(fromOffset, lengthBytes));
    },
    size: ({ content }) => content.lengthBytes,
    readAt: ({ content }, position, lengthBytes) =>
      content.cached.slice(position, Math.min(content.lengthBytes, position + lengthBytes)),
    append: (file, bytes) => append(modify(file), bytes),
    write: (file, position, bytes) => write(modify(file), position, bytes),
    truncate(file, lengthBytes) {
      const content = modify(file);
      content.durable ??= content.cached.slice(0, content.syncedBytes);
      content.lengthBytes = Math.min(content.lengthBytes, lengthBytes);
    },
    sync({ content }) {
      content.syncedBytes = content.lengthBytes;
      content.durable = null;
      if (isOrdered)
        saveChanges(files, (each) => each.content === content || each === content.modifiedAfter);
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

/** Returns the directory of a name, with its slash. */
function getParent(name: string): string {
  return name.slice(0, name.slice(0, -1).lastIndexOf('/') + 1);
}

function changeDirectory(files: Files, change: NameChange): void {
  change.apply(files.cached);
  files.unsynced.push(change);
}

/** Makes some changes durable, with the earlier ones of their names, or with all earlier ones in a journal. */
function saveChanges(files: Files, isRequired: (change: NameChange) => boolean): void {
  const saved: NameChange[] = [];
  const left: NameChange[] = [];
  const savedNames = new Set<string>();
  for (const change of files.unsynced.toReversed()) {
    const isNeeded = files.isOrdered
      ? saved.length > 0
      : change.names.some((name) => savedNames.has(name));
    if (isNeeded || isRequired(change)) {
      saved.push(change);
      for (const name of change.names) savedNames.add(name);
    } else {
      left.push(change);
    }
  }
  for (const { apply } of saved.reverse()) apply(files.durable);
  files.unsynced = left.reverse();
}

function create(files: Files, name: string): void {
  if (files.cached.has(name)) throw new Error(`expected no file ${name} yet, got one`);
  const content = durableContent(new Uint8Array(0));
  changeDirectory(files, { content, names: [name], apply: (names) => names.set(name, content) });
}

function rename(files: Files, from: string, to: string): void {
  const content = contentOf(files, from);
  const apply = (names: Names): void => {
    names.delete(from);
    names.set(to, content);
  };
  changeDirectory(files, { content, names: [from, to], apply });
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
  const { isOrdered, unsynced } = files;
  const kept = isOrdered
    ? unsynced.slice(0, rng.int(0, unsynced.length))
    : unsynced.filter(() => rng.float() < powerLossOdds.keptName);
  for (const { apply } of kept) apply(names);
  // A directory that is lost takes its entries with it.
  const isReachable = (name: string): boolean =>
    name === '' || name === '/' || (names.has(name) && isReachable(getParent(name)));
  for (const name of names.keys()) if (!isReachable(name)) names.delete(name);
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
