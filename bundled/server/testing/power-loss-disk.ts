import type { Rng } from '../../../core/math/rng.ts';
import type { Disk, DiskFile } from '../wal/disk.ts';

/**
 * An in-memory disk that distinguishes the page cache from durable storage. It can fail during any
 * call. On power loss, each unsynced name and sector survives independently, as on a worst-case
 * file system.
 */
export interface PowerLossDisk extends Disk {
  /** Number of mutating calls so far. */
  readonly steps: number;
  /** Makes this call and all later ones reject. A failing append writes half of its bytes. */
  failAt(step: number, error: Error): void;
  /** Returns the disk as a killed process finds it after a restart. */
  afterKill(): PowerLossDisk;
  /** Returns the disk after a power loss. */
  afterPowerLoss(rng: Rng): PowerLossDisk;
  /** Returns the file's cached content, for tests that corrupt it. */
  bytesOf(name: string): Uint8Array;
  replace(name: string, bytes: Uint8Array): void;
}

interface Content {
  cached: Uint8Array;
  durable: Uint8Array;
}

type Names = Map<string, Content>;
type NameChange = (names: Names) => void;

interface Drive {
  /** The cached directory, the durable directory, and the changes between them. */
  readonly cached: Names;
  durable: Names;
  unsynced: NameChange[];
  steps: number;
  failure: { readonly step: number; readonly error: Error } | null;
}

/** Creates an in-memory disk that can lose its unsynced writes, as in a power failure. */
export function createPowerLossDisk(): PowerLossDisk {
  return withPower({
    cached: new Map(),
    durable: new Map(),
    unsynced: [],
    steps: 0,
    failure: null,
  });
}

function withPower(drive: Drive): PowerLossDisk {
  return {
    ...diskOf(drive),
    get steps() {
      return drive.steps;
    },
    failAt(step, error) {
      drive.failure = { step, error };
    },
    afterKill: () => withPower({ ...drive, failure: null }),
    afterPowerLoss(rng) {
      const names = survivingNames(drive, rng);
      return withPower({
        cached: names,
        durable: new Map(names),
        unsynced: [],
        steps: 0,
        failure: null,
      });
    },
    bytesOf: (name) => contentOf(drive, name).cached.slice(),
    replace(name, bytes) {
      contentOf(drive, name).cached = bytes;
    },
  };
}

function diskOf(drive: Drive): Disk {
  const { cached } = drive;
  return {
    list: () => Promise.resolve([...cached.keys()]),
    read: (name, fromOffset = 0) => inPieces(contentOf(drive, name).cached.subarray(fromOffset)),
    async create(name) {
      await step(drive);
      if (cached.has(name)) throw new Error(`expected no file ${name} yet, got one`);
      const content = { cached: new Uint8Array(0), durable: new Uint8Array(0) };
      changeNames(drive, (names) => names.set(name, content));
      return fileOf(drive, content);
    },
    open: (name) => Promise.resolve(fileOf(drive, contentOf(drive, name))),
    async rename(from, to) {
      await step(drive);
      const content = contentOf(drive, from);
      changeNames(drive, (names) => {
        names.delete(from);
        names.set(to, content);
      });
    },
    async remove(name) {
      await step(drive);
      contentOf(drive, name);
      changeNames(drive, (names) => names.delete(name));
    },
    async syncDirectory() {
      await step(drive);
      drive.durable = new Map(cached);
      drive.unsynced = [];
    },
  };
}

function fileOf(drive: Drive, content: Content): DiskFile {
  const write = (bytes: Uint8Array): void => {
    content.cached = concat(content.cached, bytes);
  };
  return {
    async append(bytes) {
      await step(drive, () => write(bytes.subarray(0, bytes.length >> 1)));
      write(bytes);
    },
    async truncate(lengthBytes) {
      await step(drive);
      content.cached = content.cached.slice(0, lengthBytes);
    },
    async sync() {
      await step(drive);
      content.durable = content.cached;
    },
    close: () => Promise.resolve(),
  };
}

/** Counts a mutating call. Rejects from the failing call on, which first runs `half`. */
function step(drive: Drive, half?: () => void): Promise<void> {
  drive.steps++;
  const { failure } = drive;
  if (failure === null || drive.steps < failure.step) return Promise.resolve();
  if (drive.steps === failure.step) half?.();
  return Promise.reject(failure.error);
}

function changeNames(drive: Drive, change: NameChange): void {
  change(drive.cached);
  drive.unsynced.push(change);
}

function contentOf(drive: Drive, name: string): Content {
  const content = drive.cached.get(name);
  if (content === undefined) throw new Error(`expected a file ${name}, got none`);
  return content;
}

function survivingNames(drive: Drive, rng: Rng): Names {
  const names: Names = new Map(drive.durable);
  for (const change of drive.unsynced) if (rng.float() < 0.5) change(names);
  for (const [name, content] of names) {
    const bytes = survivingBytes(content, rng);
    names.set(name, { cached: bytes, durable: bytes });
  }
  return names;
}

const sectorBytes = 64;

/** Returns the synced bytes plus a random prefix of the rest, in which some sectors are zeroed. */
function survivingBytes(content: Content, rng: Rng): Uint8Array {
  const { cached, durable } = content;
  if (cached.length <= durable.length) return rng.float() < 0.5 ? cached : durable;
  const bytes = cached.slice(0, rng.int(durable.length, cached.length));
  for (let at = durable.length; at < bytes.length; at += sectorBytes) {
    if (rng.float() < 0.3) bytes.fill(0, at, Math.min(bytes.length, at + sectorBytes));
  }
  return bytes;
}

/** Yields odd-sized chunks, so that records span chunk boundaries. */
async function* inPieces(bytes: Uint8Array): AsyncIterable<Uint8Array> {
  for (let at = 0; at < bytes.length; at += 61) {
    yield await Promise.resolve(bytes.slice(at, at + 61));
  }
}

function concat(one: Uint8Array, other: Uint8Array): Uint8Array {
  const whole = new Uint8Array(one.length + other.length);
  whole.set(one);
  whole.set(other, one.length);
  return whole;
}
