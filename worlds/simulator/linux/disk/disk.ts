import type { FileRange } from '../../../../core/run/timeline.ts';
import type { FileSystemRules } from '../../../../core/simulation/environment.ts';
import type { RecordEvent } from '../../trace.ts';
import type { Simulation } from '../../virtual-time.ts';
import { fromName, pageBytes } from '../abi.ts';
import { type Directory, type Inode, RegularFile } from '../files/inodes.ts';
import {
  type Damage,
  type NameLoss,
  describeContentDamage,
  describeNameDamage,
  getSize,
  readExtents,
} from './describe-damage.ts';
import { DiskFaultState } from './fault-state.ts';
import {
  type Commit,
  Journal,
  type JournalEntry,
  type Modification,
  type Slot,
  undoNames,
} from './journal.ts';
import type { LossChoices } from './loss-choices.ts';
import { type LostPage, type Range, UnsyncedContent, overlaps } from './unsynced-content.ts';

export interface SyncOptions {
  /** Default: the whole file. */
  readonly range?: Range | undefined;
  /** Whether it is like `fdatasync`. Default: false. */
  readonly isDataOnly?: boolean | undefined;
  /** What `writeDirectly` has returned, if the sync is part of that write, as with `O_DSYNC`. */
  readonly directWrite?: Range | undefined;
}

/** A sync in progress. It covers the changes that were made before it began. */
export interface Sync extends Commit, Pick<SyncOptions, 'range' | 'directWrite'> {}

/**
 * Faults affect only data. A power loss removes the files in memory, and spares caches and other files.
 * The disk still tracks the other files, because a rename can turn one into data.
 */
export type PathKind = 'data' | 'memory' | 'cache' | 'other';

/** The default of `vm.dirty_expire_centisecs`, and the interval at which XFS writes its journal. */
const expiryMs = 30_000;
const writebackIntervalNs = 1e9;
/** A write leaves the time of modification alone if the coarse clock has not ticked since the last change. */
const maxTickMs = 10;
/** Beyond these, changes are written back early, as Linux may do at any time. */
const maxBytesPerFile = 32 << 20;
const maxEntries = 512;

/**
 * The disk of a machine. Every change takes effect at once, as in the page cache, and the disk keeps
 * what undoes it until a sync or the kernel's writeback makes it durable.
 */
export class Disk {
  /** Default: every file is data. */
  classify: ((path: string) => PathKind) | undefined;
  /** Learns of the calls on data files. Absent on the machine of a client. */
  record: RecordEvent | undefined;
  /** Learns of every change that the program has not made. */
  onDamage: ((damage: Damage) => void) | undefined;
  readonly faults: DiskFaultState;
  readonly #time: Simulation;
  readonly #isOrdered: boolean;
  readonly #journal: Journal;
  readonly #contents = new Map<RegularFile, UnsyncedContent>();
  /** When each file with dirty pages got the first of them. */
  readonly #dirtySinceMs = new Map<RegularFile, number>();
  /** The files of which direct I/O may have left changes in the device's volatile cache. */
  readonly #sentFiles = new Set<RegularFile>();
  readonly #modifications = new WeakMap<Inode, Modification & { readonly atMs: number }>();
  #sequence = 0;
  #hasTimer = false;

  constructor(time: Simulation, rules: FileSystemRules) {
    this.#time = time;
    this.faults = new DiskFaultState(() => this.#nowMs());
    this.#isOrdered = rules !== 'posix';
    this.#journal = new Journal(this.#isOrdered, {
      onSave: ({ sequence, resize }) => {
        if (resize) this.#contents.get(resize.file)?.commitResize(sequence, resize);
      },
      onCommit: (sequence) => this.#flushDevice(sequence, true),
    });
  }

  holds(inode: Inode): boolean {
    return this.#getKind(inode) === 'data';
  }

  /** Whether the changes of a file are unsynced at first. */
  tracks(inode: Inode): boolean {
    if (inode instanceof RegularFile && this.#contents.has(inode)) return true;
    const kind = this.#getKind(inode);
    return kind !== 'memory' && kind !== 'cache';
  }

  isFullFor(file: RegularFile): boolean {
    return this.faults.isFull() && this.holds(file);
  }

  write(file: RegularFile, offset: number, bytes: Uint8Array): void {
    if (this.record && this.holds(file))
      this.record({ kind: 'write', access: toRange(file, offset, bytes.length), content: bytes });
    this.#change(file, offset, bytes);
  }

  /**
   * Writes past the page cache, as with `O_DIRECT`. Returns the sequence numbers of the write if a failing
   * device can reject it. An append is not taken back, because later writes may have built on its size.
   */
  writeDirectly(file: RegularFile, offset: number, bytes: Uint8Array): Range | undefined {
    const range = [offset, offset + bytes.length] as const;
    const isAppend = range[1] > file.content.size;
    this.bypassCache(file, range);
    if (this.record && this.holds(file)) {
      const access = { ...toRange(file, offset, bytes.length), isDirect: true } as const;
      this.record({ kind: 'write', access, content: bytes });
    }
    const before = this.#sequence;
    this.#change(file, offset, bytes);
    this.#contents.get(file)?.send(range);
    this.#sentFiles.add(file);
    return isAppend ? undefined : [before, this.#sequence];
  }

  /** Must be called before a direct read. The range then holds what the device has. */
  bypassCache(file: RegularFile, range: Range): void {
    const unsynced = this.#contents.get(file);
    if (unsynced === undefined) return;
    file.protectPages?.();
    this.#reportLoss(
      file,
      unsynced.evict((page) => overlaps(page, range)),
    );
    unsynced.send(range);
    this.#sentFiles.add(file);
  }

  /** Evicts the clean pages that are wholly within a range, as `POSIX_FADV_DONTNEED` does. */
  dropCache(file: RegularFile, [from, to]: Range): void {
    const isWithin = (page: number): boolean =>
      page >= from && Math.min(page + pageBytes, file.content.size) <= to;
    this.#reportLoss(file, this.#contents.get(file)?.evict(isWithin) ?? []);
  }

  /** Evicts every page that a failed sync has left clean. */
  dropFailedPages(): void {
    for (const file of this.#contents.keys()) this.dropCache(file, [0, Infinity]);
  }

  /** Only the range is recorded, because a file that the program did not write may hold secrets. */
  read(file: RegularFile, offset: number, maxBytes: number): Uint8Array {
    const bytes = file.content.read(offset, maxBytes);
    if (this.record && file.modified !== undefined && this.holds(file))
      this.record({ kind: 'read', access: toRange(file, offset, bytes.length) });
    return bytes;
  }

  /** Must be called before a program stores to a mapped range. */
  prepareStore(file: RegularFile, offset: number, length: number): void {
    if (this.record && this.holds(file))
      this.record({ kind: 'write', access: { ...toRange(file, offset, length), isMapped: true } });
    // The write also takes the real memory, for lack of which the store would get SIGBUS.
    this.#prepare(file).write(offset, file.content.read(offset, length));
  }

  resize(file: RegularFile, size: number): void {
    if (!this.tracks(file) || size === file.content.size) {
      file.content.resize(size);
      return;
    }
    if (this.record && this.holds(file)) {
      const path = fromName(file.getPath());
      const oldSize = file.content.size;
      this.record({ kind: 'file', change: { verb: 'resized', path, oldSize, size } });
    }
    file.protectPages?.();
    const unsynced = this.#prepare(file);
    const resize = { file, size, isExtension: size > file.content.size };
    unsynced.resize(this.#addEntry({ slots: [], file, resize }), size);
  }

  /** Reserves blocks, as `fallocate` does. If the file is to grow, call `resize` next. */
  allocate(file: RegularFile, [from, to]: Range): void {
    const { content } = file;
    if (this.tracks(file)) {
      this.#touch(file);
      // ext4 records the end of the range as the size, if that is more than it has recorded so far.
      if (to < content.size) this.#contents.get(file)?.allowSize(to, ++this.#sequence);
      if (content.countAllocated(from, to - from) < to - from) this.#addEntry({ slots: [], file });
    }
    content.reserve(from, to);
  }

  changeNames(slots: readonly [Slot, ...Slot[]]): void {
    const [{ after }] = slots;
    if (after instanceof RegularFile && after.parent === undefined) this.#touch(after);
    this.#addEntry({ slots, file: after?.parent === undefined ? after : undefined });
  }

  beginSync(scope: Sync['scope'], { isDataOnly = false, ...options }: SyncOptions = {}): Sync {
    for (const file of this.#listFiles(scope)) file.protectPages?.();
    const modification = scope === 'all' ? undefined : this.#modifications.get(scope);
    return { ...options, scope, isDataOnly, modification, sequence: this.#sequence };
  }

  endSync(sync: Sync): void {
    const flushesDevice = !this.#isForcedUnitAccess(sync);
    this.#journal.sync(sync);
    for (const file of this.#listFiles(sync.scope)) {
      const unsynced = this.#contents.get(file);
      if (unsynced === undefined) continue;
      this.#journal.commit(unsynced.save(sync.sequence, sync.range));
      if (!unsynced.isDirty()) this.#dirtySinceMs.delete(file);
      if (unsynced.isEmpty()) this.#contents.delete(file);
    }
    // XFS flushes the device for a directory only if it writes the journal.
    if (this.#isOrdered && flushesDevice && sync.scope instanceof RegularFile)
      this.#flushDevice(sync.sequence, false);
  }

  /**
   * Ends the sync of a file without saving anything. No later sync saves the pages that it has covered.
   * They stay readable until the next power loss, unless Linux `evicts` them. What direct I/O has sent
   * to the device is not affected, except that `evicts` also rejects the write to which the sync belongs.
   */
  failSync(file: RegularFile, { sequence, range, directWrite }: Sync, evicts: boolean): void {
    const unsynced = this.#contents.get(file);
    file.failedSyncs++;
    if (evicts && directWrite !== undefined) unsynced?.recall(directWrite);
    this.#reportLoss(file, unsynced?.fail(sequence, range, evicts) ?? []);
  }

  hasUnsyncedData(): boolean {
    return (
      [...this.#dirtySinceMs.keys()].some((file) => file.links > 0 && this.holds(file)) ||
      this.#journal.entries.some(({ slots }) => slots.length > 0)
    );
  }

  /** Drops or tears what is not durable. No process may be running. */
  losePower(root: Directory, choices: LossChoices): void {
    const lost = this.#journal.takeLost(choices);
    this.#sentFiles.clear();
    const nameLosses = this.#undoNames(root, lost);
    const tears = [...this.#contents]
      .filter(([file]) => !file.isReleased() && this.holds(file))
      .map(([file, unsynced]) => {
        const oldSize = file.content.size;
        const lostResize = lost.find(({ resize }) => resize?.file === file);
        const { lostPages, lastKept } = unsynced.tear({
          firstLost: (this.#isOrdered ? lost[0] : lostResize)?.sequence ?? Infinity,
          allowsPartialBlocks: !this.#isOrdered,
          choose: (sequences) => choices.forContent(file, sequences),
        });
        this.#journal.commit(lastKept);
        return { file, oldSize, lostPages, lostResize };
      });
    this.#contents.clear();
    this.#dirtySinceMs.clear();
    const outOfOrder = lost.filter(({ sequence }) => sequence <= this.#journal.committed);
    const misplaced = new Set(
      outOfOrder.flatMap(({ slots }) => slots.flatMap(({ before, after }) => [before, after])),
    );
    const isMisplaced = (inode: Inode | undefined): boolean =>
      inode !== undefined && (misplaced.has(inode) || isMisplaced(inode.parent));
    for (const loss of nameLosses)
      this.onDamage?.(
        describeNameDamage(loss, isMisplaced(loss.before) || isMisplaced(loss.after)),
      );
    for (const { file, lostResize, ...loss } of tears) {
      const needsPosix = lostResize !== undefined && outOfOrder.includes(lostResize);
      for (const damage of describeContentDamage(file, { ...loss, needsPosix }))
        this.onDamage?.(damage);
    }
  }

  /** Returns the names whose files have changed. A temporary name that came and went is not among them. */
  #undoNames(root: Directory, lost: readonly JournalEntry[]): NameLoss[] {
    if (lost.every(({ slots }) => slots.length === 0)) return [];
    const oldNames = new Map(root.walkNames());
    for (const inode of oldNames.values()) inode.retain();
    undoNames(lost);
    const newNames = new Map(root.walkNames());
    const losses = [...new Set([...oldNames.keys(), ...newNames.keys()])]
      .filter((name) => oldNames.get(name) !== newNames.get(name))
      .map((name) => {
        const before = oldNames.get(name);
        const bytes = this.record && before instanceof RegularFile ? readExtents(before) : [];
        return { name, before, after: newNames.get(name), oldSize: getSize(before), lost: bytes };
      });
    for (const inode of oldNames.values()) inode.release();
    return losses;
  }

  #change(file: RegularFile, offset: number, bytes: Uint8Array): void {
    file.protectPages?.();
    if (this.tracks(file)) this.#prepare(file).write(offset, bytes);
    else file.content.write(offset, bytes);
  }

  #reportLoss(file: RegularFile, lostPages: readonly LostPage[]): void {
    if (lostPages.length === 0) return;
    const loss = { oldSize: file.content.size, lostPages, needsPosix: false };
    for (const damage of describeContentDamage(file, loss)) this.onDamage?.(damage);
  }

  /**
   * Whether a sync belongs to a direct write with `O_DSYNC` that needs no metadata. Linux sends such a write
   * with FUA if the device has it, and then flushes nothing (`iomap_dio_bio_iter`).
   */
  #isForcedUnitAccess({ scope, directWrite, isDataOnly }: Sync): boolean {
    return (
      directWrite !== undefined &&
      isDataOnly &&
      scope instanceof RegularFile &&
      this.#contents.get(scope)?.changesMetadata() !== true &&
      !this.#journal.entries.some(({ file }) => file === scope)
    );
  }

  /** A device has one cache, so a flush for any file saves the direct writes of all. */
  #flushDevice(sequence: number, isCommit: boolean): void {
    for (const file of this.#sentFiles) {
      const unsynced = this.#contents.get(file);
      if (unsynced?.saveSent(sequence, isCommit) !== true) this.#sentFiles.delete(file);
      if (unsynced?.isDirty() !== true) this.#dirtySinceMs.delete(file);
    }
  }

  /** Notes a call that sets the time of modification. It changes the inode only if the clock has ticked. */
  #touch(file: RegularFile): void {
    const nowMs = this.#nowMs();
    const { atMs = -Infinity, afterSequence = 0 } = this.#modifications.get(file) ?? {};
    this.#modifications.set(file, {
      atMs: nowMs,
      afterMs: nowMs - maxTickMs,
      afterSequence: nowMs - atMs > maxTickMs ? this.#sequence : afterSequence,
    });
  }

  #getKind(inode: Inode): PathKind {
    if (inode instanceof RegularFile && inode.isSharedMemory) return 'memory';
    return this.classify?.(inode.getPath()) ?? 'data';
  }

  #listFiles(scope: Sync['scope']): RegularFile[] {
    if (scope === 'all') return [...this.#contents.keys()];
    return scope instanceof RegularFile ? [scope] : [];
  }

  #prepare(file: RegularFile): UnsyncedContent {
    if ((this.#contents.get(file)?.bytes ?? 0) > maxBytesPerFile) this.#writeBack(file);
    const unsynced =
      this.#contents.get(file) ?? new UnsyncedContent(file.content, () => ++this.#sequence);
    const nowMs = this.#nowMs();
    this.#contents.set(file, unsynced);
    this.#touch(file);
    if (!this.#dirtySinceMs.has(file)) this.#dirtySinceMs.set(file, nowMs);
    this.#scheduleWriteback();
    return unsynced;
  }

  /** Returns the sequence number of the entry. */
  #addEntry(entry: Omit<JournalEntry, 'sequence' | 'atMs'>): number {
    if (this.#journal.entries.length >= maxEntries) this.#commitJournal();
    this.#journal.add({ ...entry, sequence: ++this.#sequence, atMs: this.#nowMs() });
    this.#scheduleWriteback();
    return this.#sequence;
  }

  #commitJournal(): void {
    const sequence = this.#sequence;
    this.#journal.sync({ scope: 'all', sequence, isDataOnly: false });
  }

  #writeBack(file: RegularFile): void {
    this.endSync(this.beginSync(file, { isDataOnly: true }));
  }

  #scheduleWriteback(): void {
    if (this.#hasTimer) return;
    this.#hasTimer = true;
    this.#time.quietly.after(writebackIntervalNs, () => {
      this.#hasTimer = false;
      const nowMs = this.#nowMs();
      if (nowMs - (this.#journal.entries[0]?.atMs ?? nowMs) >= expiryMs) this.#commitJournal();
      for (const [file, sinceMs] of this.#dirtySinceMs) {
        if (file.isReleased()) {
          this.#contents.delete(file);
          this.#dirtySinceMs.delete(file);
        } else if (nowMs - sinceMs >= expiryMs) {
          this.#writeBack(file);
        }
      }
      if (this.#dirtySinceMs.size + this.#journal.entries.length > 0) this.#scheduleWriteback();
    });
  }

  #nowMs(): number {
    return this.#time.nowNs() / 1e6;
  }
}

function toRange(file: RegularFile, offset: number, length: number): FileRange {
  return { path: fromName(file.getPath()), from: offset, to: offset + length };
}
