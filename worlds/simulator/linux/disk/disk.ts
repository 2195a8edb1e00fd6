import { type DiskFault, healthyDisk } from '../../../../core/cluster/cluster.ts';
import type { FileSystemRules } from '../../../../core/simulation/conditions.ts';
import type { Rng } from '../../../../core/math/rng.ts';
import type { Simulation } from '../../virtual-time.ts';
import { fromName } from '../abi.ts';
import { type Inode, RegularFile } from '../files/inodes.ts';
import { Journal, type JournalEntry, type Slot } from './journal.ts';
import { UnsyncedContent } from './unsynced-content.ts';
import type { RecordEvent } from '../../trace.ts';

/** A sync in progress. It covers the changes that were made before it began. */
export interface Sync {
  readonly scope: Inode | 'all';
  readonly sequence: number;
  /** Default: the whole file. */
  readonly range?: readonly [from: number, to: number] | undefined;
}

/** Only data is on the disk. A power loss removes the files in memory. All others are durable at once, and have no faults. */
export type PathKind = 'data' | 'memory' | 'cache' | 'other';

/** Something that a power loss has done. */
export interface Damage {
  readonly description: string;
  readonly isPossibleOnExt4: boolean;
}

/** The defaults of ext4's `commit` and of `vm.dirty_expire_centisecs`. */
const commitMs = 5000;
const expiryMs = 30_000;
const writebackIntervalNs = 1e9;
/** Beyond these, changes are written back early, as Linux may do at any time. */
const maxBytesPerFile = 32 << 20;
const maxEntries = 512;

/**
 * The disk of a machine. Every change takes effect at once, as in the page cache, and the disk keeps
 * what undoes it until a sync or the kernel's writeback makes it durable. By default it follows ext4
 * with `data=ordered` and `auto_da_alloc`.
 */
export class Disk {
  fault: DiskFault = healthyDisk;
  /** Default: every file is data. */
  classify: ((path: string) => PathKind) | undefined;
  /** Absent unless the run is recorded. */
  record: RecordEvent | undefined;
  readonly #time: Simulation;
  readonly #isExt4: boolean;
  readonly #journal: Journal;
  readonly #contents = new Map<RegularFile, UnsyncedContent>();
  #sequence = 0;
  #hasTimer = false;

  constructor(time: Simulation, rules: FileSystemRules) {
    this.#time = time;
    this.#isExt4 = rules === 'ext4';
    this.#journal = new Journal(this.#isExt4, ({ file, sequence }) => {
      const unsynced = file && this.#contents.get(file);
      if (file === undefined || unsynced === undefined) return;
      if (this.#isExt4) this.#save(file, { sequence });
      else unsynced.savedOnExt4 = sequence;
    });
  }

  holds(inode: Inode): boolean {
    if (this.classify === undefined) return true;
    if (inode instanceof RegularFile && this.#contents.has(inode)) return true;
    return this.classify(inode.getPath()) === 'data';
  }

  isFullFor(file: RegularFile): boolean {
    return this.fault.full && this.holds(file);
  }

  write(file: RegularFile, offset: number, bytes: Uint8Array): void {
    if (this.record && this.holds(file))
      this.record('write', describeRange(file, offset, bytes.length), bytes);
    file.protectPages?.();
    if (this.holds(file)) this.#prepare(file).write(++this.#sequence, offset, bytes);
    else file.content.write(offset, bytes);
  }

  /** Only the range is recorded, because a file that the program did not write may hold secrets. */
  read(file: RegularFile, offset: number, maxBytes: number): Uint8Array {
    const bytes = file.content.read(offset, maxBytes);
    if (this.record && file.modified !== undefined && this.holds(file))
      this.record('read', describeRange(file, offset, bytes.length));
    return bytes;
  }

  /** Must be called before a program stores to a mapped range. */
  prepareStore(file: RegularFile, offset: number, length: number): void {
    this.record?.('write', `${describeRange(file, offset, length)}, through a mapping`);
    // The write also takes the real memory, for lack of which the store would get SIGBUS.
    this.#prepare(file).write(++this.#sequence, offset, file.content.read(offset, length));
  }

  resize(file: RegularFile, size: number): void {
    if (!this.holds(file)) file.content.resize(size);
    if (size === file.content.size) return;
    this.record?.(
      'file',
      `resized ${fromName(file.getPath())} from ${file.content.size} to ${size} bytes`,
    );
    this.#prepare(file).resize(++this.#sequence, size);
    this.#addEntry({ slots: [], file, isResize: true });
  }

  /** If a rename replaces a file, ext4 writes the new one first. */
  changeNames(path: string, slots: readonly [Slot, ...Slot[]]): void {
    const [{ before, after }] = slots;
    this.#sequence++;
    this.#addEntry({
      path,
      slots,
      file: before !== undefined && after instanceof RegularFile ? after : undefined,
    });
  }

  /** Lets the next commit save a file, as ext4 does when one is closed that was truncated and rewritten. */
  startWriteback(file: RegularFile): void {
    if (!this.#contents.has(file)) return;
    this.#sequence++;
    this.#addEntry({ slots: [], file });
  }

  beginSync(scope: Sync['scope'], range?: Sync['range']): Sync {
    for (const file of this.#listFiles(scope)) file.protectPages?.();
    return { scope, range, sequence: this.#sequence };
  }

  endSync(sync: Sync): void {
    this.#journal.commit(sync.sequence, sync.scope);
    for (const file of this.#listFiles(sync.scope)) this.#save(file, sync);
  }

  /** Fails the sync of a file if the fault says so, and loses what it has covered. */
  failSync({ scope, sequence }: Sync): boolean {
    if (!(scope instanceof RegularFile) || this.fault.failingSyncs === 0 || !this.holds(scope))
      return false;
    this.fault = { ...this.fault, failingSyncs: this.fault.failingSyncs - 1 };
    scope.failedSyncs++;
    this.#contents.get(scope)?.discard(sequence);
    this.endSync({ scope, sequence });
    return true;
  }

  hasUnsyncedData(): boolean {
    return (
      this.#listFiles('all').some(({ links }) => links > 0) || this.#journal.entries.length > 0
    );
  }

  /** Drops or tears what is not durable. No process may be running. */
  losePower(rng: Rng): Damage[] {
    const damages: Damage[] = [];
    for (const { path, file, isResize, sequence, isKeptOnExt4 } of this.#journal.losePower(rng)) {
      if (path !== undefined)
        damages.push({
          description: `undid an unsynced change of the name ${path}`,
          isPossibleOnExt4: !isKeptOnExt4,
        });
      if (this.#isExt4 && isResize && file?.isReleased() === false)
        this.#contents.get(file)?.undoFrom(sequence);
    }
    for (const [file, unsynced] of this.#contents) {
      if (file.isReleased()) continue;
      damages.push({
        description: `may have dropped or torn the unsynced writes to ${fromName(file.getPath())}`,
        isPossibleOnExt4: unsynced.tear(rng, this.#isExt4),
      });
    }
    this.#contents.clear();
    return damages;
  }

  #listFiles(scope: Sync['scope']): RegularFile[] {
    if (scope === 'all') return [...this.#contents.keys()];
    return scope instanceof RegularFile ? [scope] : [];
  }

  #prepare(file: RegularFile): UnsyncedContent {
    if ((this.#contents.get(file)?.bytes ?? 0) > maxBytesPerFile)
      this.endSync(this.beginSync(file));
    const unsynced = this.#contents.get(file) ?? new UnsyncedContent(file.content, this.#nowMs());
    this.#contents.set(file, unsynced);
    this.#scheduleWriteback();
    return unsynced;
  }

  #addEntry(entry: Omit<JournalEntry, 'sequence' | 'atMs'>): void {
    if (this.#journal.entries.length >= maxEntries) this.#journal.commit(this.#sequence - 1, 'all');
    entry.file?.protectPages?.();
    this.#journal.add({ ...entry, sequence: this.#sequence, atMs: this.#nowMs() });
    this.#scheduleWriteback();
  }

  #save(file: RegularFile, { sequence, range }: Omit<Sync, 'scope'>): void {
    const unsynced = this.#contents.get(file);
    unsynced?.save(sequence, range?.[0], range?.[1]);
    if (unsynced?.isEmpty() === true) this.#contents.delete(file);
  }

  #scheduleWriteback(): void {
    if (this.#hasTimer) return;
    this.#hasTimer = true;
    this.#time.quietly.after(writebackIntervalNs, () => {
      this.#hasTimer = false;
      const nowMs = this.#nowMs();
      const ageMs = nowMs - (this.#journal.entries[0]?.atMs ?? nowMs);
      if (ageMs >= commitMs)
        this.#journal.commit(this.#sequence, ageMs >= expiryMs ? 'all' : undefined);
      for (const [file, { sinceMs }] of this.#contents) {
        if (file.isReleased()) this.#contents.delete(file);
        else if (nowMs - sinceMs >= expiryMs) this.endSync(this.beginSync(file));
      }
      if (this.hasUnsyncedData()) this.#scheduleWriteback();
    });
  }

  #nowMs(): number {
    return this.#time.nowNs() / 1e6;
  }
}

function describeRange(file: RegularFile, offset: number, length: number): string {
  return `${fromName(file.getPath())}, ${length} ${length === 1 ? 'byte' : 'bytes'} at ${offset}`;
}
