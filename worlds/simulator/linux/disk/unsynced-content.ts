import { alignDown, alignUp, noData, pageBytes } from '../abi.ts';
import type { Content } from '../files/content.ts';
import { type ContentChoices, type Version, sectorBytes } from './loss-choices.ts';

export type Range = readonly [from: number, to: number];

export interface Extent {
  readonly offset: number;
  readonly bytes: Uint8Array;
}

export interface Resize {
  readonly size: number;
  readonly isExtension: boolean;
}

/** A change within one page. */
interface Change {
  /** An `allocation` is a write to a page without a block, and a `removal` is part of a truncation. */
  readonly kind: 'overwrite' | 'allocation' | 'removal';
  readonly sequence: number;
  readonly from: number;
  readonly to: number;
  /** What the range began with. The rest of it was a hole, or beyond the end. */
  readonly old: Uint8Array;
  /** Whether a failed sync has marked the page as clean, so that nothing will write it. */
  hasFailed?: boolean;
  /**
   * When direct I/O sent it to the device. The page cache no longer holds it, so a failed sync cannot
   * lose it. A power loss still can, until the device has been flushed.
   */
  sentAt?: number | undefined;
  /** Whether it is the zeros of a truncation that the journal has committed. */
  readonly isCommitted?: boolean;
}

/** A page of which the program can no longer read some bytes. */
export interface LostPage extends Extent {
  readonly hasFailedSync: boolean;
  /** Whether a new block is only partly written, which ext4 and XFS do not allow. */
  readonly isPartialBlock: boolean;
}

export interface TearOptions {
  /** The journal has lost everything from this sequence number on, including new sizes and blocks. */
  readonly firstLost: number;
  readonly allowsPartialBlocks: boolean;
  readonly choose: (sequences: readonly number[]) => ContentChoices;
}

export interface Tear {
  readonly lostPages: readonly LostPage[];
  /** The sequence number of the latest size or block that has survived, which implies a commit. */
  readonly lastKept: number;
}

const bytesPerChange = 256;

/**
 * The changes of one file that are not durable yet, each with what undoes it. Pages reach the disk
 * independently of each other and of the size. See the README for the reasons.
 */
export class UnsyncedContent {
  /** The memory that the changes take. */
  bytes = 0;
  readonly #content: Content;
  readonly #takeSequence: () => number;
  /** By the offset of the page. */
  readonly #pages = new Map<number, Change[]>();
  #savedSize: number;
  /** Until a sync fails, no page needs to be searched for an eviction. */
  #hasFailedSync = false;
  /** The other sizes that the disk may have recorded. */
  #sizes: Version<number>[] = [];

  constructor(content: Content, takeSequence: () => number) {
    this.#content = content;
    this.#takeSequence = takeSequence;
    this.#savedSize = content.size;
  }

  isEmpty(): boolean {
    return this.#pages.size === 0 && this.#sizes.length === 0;
  }

  /** Whether a sync would save anything. */
  isDirty(): boolean {
    return (
      this.#sizes.length > 0 ||
      [...this.#pages.values()].some(
        (changes) =>
          !changes.at(-1)?.hasFailed || changes.some(({ sentAt }) => sentAt !== undefined),
      )
    );
  }

  /** Whether the file has a size or a block that is not durable. */
  changesMetadata(): boolean {
    return (
      this.#sizes.length > 0 ||
      [...this.#pages.values()].some((changes) => changes.some(({ kind }) => kind !== 'overwrite'))
    );
  }

  write(offset: number, bytes: Uint8Array): void {
    const content = this.#content;
    const end = offset + bytes.length;
    const replaced = content.inspect(offset, bytes.length);
    for (let from = offset; from < end; from = alignUp(from + 1)) {
      const pageEnd = alignUp(from + 1);
      const to = Math.min(end, pageEnd);
      const sequence = this.#takeSequence();
      const kind = content.hasData(from) ? 'overwrite' : 'allocation';
      const old = kind === 'overwrite' ? replaced.subarray(from - offset, to - offset) : noData;
      this.#add({ kind, sequence, from, to, old });
      // The writeback of a page moves the size on the disk to the end of that page.
      if (offset > content.size && from === offset && alignUp(content.size) < to)
        this.#sizes.push({ sequence, value: alignUp(content.size) });
      if (to > content.size) this.#sizes.push({ sequence, value: to });
      else if (kind === 'allocation' && pageEnd < content.size) this.allowSize(pageEnd, sequence);
    }
    content.write(offset, bytes);
  }

  /** Notes a size that the disk can record, although the file is already larger. */
  allowSize(size: number, sequence: number): void {
    this.#sizes.push({ sequence, value: size });
  }

  /** A truncation within a page also writes zeros to the rest of it, whether or not it is committed. */
  resize(sequence: number, size: number): void {
    const content = this.#content;
    for (const page of content.listPages(size, content.size)) {
      const from = Math.max(page, size);
      const to = page + pageBytes;
      const kind = page < size ? 'overwrite' : 'removal';
      this.#add({ kind, sequence, from, to, old: content.inspect(from, to - from) });
    }
    this.#sizes.push({ sequence, value: size });
    content.resize(size);
  }

  /** Called when the journal commits a `resize`. */
  commitResize(sequence: number, { size, isExtension }: Resize): void {
    this.#savedSize = size;
    this.#sizes = this.#sizes.filter((version) => version.sequence > sequence);
    this.#rewrite((_, changes) => {
      const own = changes.findIndex((change) => change.sequence === sequence);
      const change = changes[own];
      if (change === undefined) return isExtension ? hideTruncated(changes) : changes;
      return change.kind === 'removal'
        ? changes.slice(own + 1)
        : changes.with(own, { ...change, isCommitted: true });
    });
  }

  /**
   * Makes the pages of a range durable, as they were at a sequence number. The journal must have
   * committed the earlier resizes. Returns the sequence number up to which the journal must now commit,
   * for the new size and the new blocks.
   */
  save(sequence: number, range?: Range): number {
    const isSaved = (change: Change): boolean =>
      overlaps(alignDown(change.from), range) && change.sequence <= sequence && !change.hasFailed;
    return this.#save(sequence, isSaved, range === undefined ? Infinity : 0);
  }

  /** Sends the dirty pages of a range to the device, as a direct read or write does first. */
  send([from, to]: Range): void {
    const sentAt = this.#takeSequence();
    for (let page = alignDown(from); page < Math.min(to, this.#content.size); page += pageBytes) {
      const writes = listCachedWrites(this.#pages.get(page) ?? []);
      for (const change of writes) if (!change.hasFailed) change.sentAt = sentAt;
    }
  }

  /** Takes back a direct write that the device has rejected, unless its page was written again. */
  recall([after, last]: Range): void {
    const isOwn = ({ sequence }: Change): boolean => sequence > after && sequence <= last;
    for (const changes of this.#pages.values()) {
      const change = changes.at(-1);
      if (change !== undefined && isOwn(change)) change.sentAt = undefined;
    }
  }

  /**
   * Makes durable what was sent to the device by a sequence number. A flush alone saves only overwrites,
   * because new blocks and sizes also need a commit of the journal. Returns whether anything sent is left.
   */
  saveSent(sequence: number, isCommit: boolean): boolean {
    const isSent = ({ sentAt = Infinity }: Change): boolean => sentAt <= sequence;
    const isOverwrite = ({ kind, to }: Change): boolean =>
      kind === 'overwrite' && to <= this.#savedSize;
    this.#save(
      sequence,
      (change, all) => isSent(change) && (isCommit || all.every(isOverwrite)),
      0,
    );
    return [...this.#pages.values()].flat().some(({ sentAt }) => sentAt !== undefined);
  }

  /** The saved size grows to the end of the saved changes, or to `minEnd`, if the file was that large. */
  #save(
    sequence: number,
    isSaved: (change: Change, ofPage: readonly Change[]) => boolean,
    minEnd: number,
  ): number {
    let needed = 0;
    let end = minEnd;
    this.#rewrite((_, changes) =>
      changes.filter((change) => {
        if (!isSaved(change, changes)) return true;
        if (change.kind === 'allocation') needed = Math.max(needed, change.sequence);
        if (!change.isCommitted) end = Math.max(end, change.to);
        return false;
      }),
    );
    for (const version of this.#sizes) {
      const size = Math.min(version.value, end);
      if (version.sequence > sequence || size <= this.#savedSize) continue;
      this.#savedSize = size;
      needed = Math.max(needed, version.sequence);
    }
    this.#sizes = this.#sizes.filter(
      (version) => version.sequence > sequence || version.value > this.#savedSize,
    );
    return needed;
  }

  /**
   * Marks the pages that a failed sync has covered as clean. A page that was written again is still
   * dirty. If Linux `evicts` the pages, it loses their changes at once.
   */
  fail(sequence: number, range: Range | undefined, evicts: boolean): LostPage[] {
    const failed = new Set<number>();
    this.#hasFailedSync = true;
    for (const [page, changes] of this.#pages) {
      const writes = listCachedWrites(changes);
      if (!overlaps(page, range) || (writes.at(-1)?.sequence ?? Infinity) > sequence) continue;
      for (const change of writes) change.hasFailed = true;
      failed.add(page);
    }
    return this.evict((page) => evicts && failed.has(page));
  }

  /** Drops the chosen pages that a failed sync has left clean. Reads then get what the device has, and the file keeps its size. */
  evict(isChosen: (page: number) => boolean): LostPage[] {
    if (!this.#hasFailedSync) return [];
    const lost: LostPage[] = [];
    this.#rewrite((page, changes) => {
      if (changes.at(-1)?.hasFailed !== true || !isChosen(page)) return changes;
      const writes = listCachedWrites(changes);
      const cached = this.#content.inspect(page, pageBytes);
      const [{ value }] = listVersions(page, cached, hideTruncated(writes)) as [Version<Buffer>];
      const saved = value.subarray(0, cached.length);
      this.#content.write(page, saved);
      const extent = findLostExtent(page, cached, saved);
      if (extent) lost.push({ ...extent, hasFailedSync: true, isPartialBlock: false });
      return changes.slice(0, -writes.length);
    });
    return lost;
  }

  /** Leaves the file as a power loss would. This object is of no use afterwards. */
  tear({ firstLost, allowsPartialBlocks, choose }: TearOptions): Tear {
    const content = this.#content;
    const sequences = [...this.#pages.values(), this.#sizes].flat().map(({ sequence }) => sequence);
    const choices = choose([...new Set(sequences)]);
    const sizes = [{ sequence: 0, value: this.#savedSize }, ...this.#sizes].filter(
      ({ sequence, value }) => sequence < firstLost && value >= this.#savedSize,
    );
    const size = choices.pickSize(sizes);
    let lastKept = sizes.find(({ value }) => value >= size)?.sequence ?? 0;
    const offsets = new Set([...this.#pages.keys(), ...content.listPages(size, content.size)]);
    const cachedPages = [...offsets]
      .sort((one, other) => one - other)
      .map((page) => [page, content.inspect(page, pageBytes)] as const);
    content.resize(size);
    const lostPages: LostPage[] = [];
    for (const [page, cached] of cachedPages) {
      const all = this.#pages.get(page) ?? [];
      // XFS can record the size of a later page before it has written the zeros of a truncation.
      const changes = size > page + pageBytes ? all : hideTruncated(all);
      const [first] = changes;
      const versions = listVersions(page, cached, changes);
      // Whatever follows a lost truncation went to another block.
      const unreachable = changes.findIndex(
        ({ kind, hasFailed }) => kind === 'removal' || hasFailed,
      );
      if (unreachable >= 0) versions.length = unreachable + 1;
      const isNew = first?.kind === 'allocation' && versions.length > 1 && page < size;
      if (isNew && first.sequence < firstLost && choices.keepsBlock(page, first.sequence)) {
        lastKept = Math.max(lastKept, first.sequence);
      } else if (isNew) {
        versions.length = 1;
      }
      const whole = isNew && versions.length > 1 ? versions.slice(1) : versions;
      const left = Buffer.alloc(Math.max(0, Math.min(pageBytes, size - page)));
      let isPartialBlock = false;
      for (let at = 0; at < left.length; at += sectorBytes) {
        const { value } = choices.pickSector(page + at, allowsPartialBlocks ? versions : whole);
        const sector = value.subarray(at, at + sectorBytes);
        sector.copy(left, at);
        isPartialBlock ||=
          allowsPartialBlocks &&
          !whole.some((version) => sector.equals(version.value.subarray(at, at + sectorBytes)));
      }
      if (!left.equals(content.inspect(page, pageBytes))) content.write(page, left);
      const extent = findLostExtent(page, cached, left);
      const hasFailedSync = changes.some(({ hasFailed }) => hasFailed);
      isPartialBlock &&= left.some((byte) => byte !== 0);
      if (extent) lostPages.push({ ...extent, hasFailedSync, isPartialBlock });
    }
    return { lostPages, lastKept };
  }

  #add(change: Change): void {
    const page = alignDown(change.from);
    const changes = this.#pages.get(page) ?? [];
    // The whole page is dirty again, including what a sync has failed to save.
    if (change.kind !== 'removal' && changes.at(-1)?.hasFailed)
      for (const earlier of listCachedWrites(changes)) earlier.hasFailed = false;
    changes.push(change);
    this.#pages.set(page, changes);
    this.bytes += bytesPerChange + change.old.length;
  }

  #rewrite(listRemaining: (page: number, changes: Change[]) => Change[]): void {
    this.bytes = 0;
    for (const [page, changes] of this.#pages) {
      const remaining = listRemaining(page, changes);
      if (remaining.length === 0) this.#pages.delete(page);
      else this.#pages.set(page, remaining);
      for (const { old, hasFailed } of remaining)
        if (!hasFailed) this.bytes += bytesPerChange + old.length;
    }
  }
}

export function overlaps(page: number, [from, to]: Range = [0, Infinity]): boolean {
  return page < to && from < page + pageBytes;
}

/** Rewrites the changes as if the bytes that a committed truncation has cut off had always been zeros. */
function hideTruncated(changes: readonly Change[]): Change[] {
  let left: Change[] = [];
  for (const change of changes) {
    if (change.isCommitted) left = left.map((earlier) => clip(earlier, change.from));
    else left.push(change);
  }
  return left;
}

function clip(change: Change, size: number): Change {
  const from = Math.min(change.from, size);
  const to = Math.min(change.to, size);
  return { ...change, from, to, old: change.old.subarray(0, to - from) };
}

/** Lists the writes to a page that only the page cache has. */
function listCachedWrites(changes: readonly Change[]): Change[] {
  const isCached = ({ kind, sentAt }: Change): boolean =>
    kind !== 'removal' && sentAt === undefined;
  return changes.slice(changes.findLastIndex((change) => !isCached(change)) + 1);
}

/** Returns the page before the changes, and after each of them. */
function listVersions(page: number, cached: Buffer, changes: readonly Change[]): Version<Buffer>[] {
  const versions: Version<Buffer>[] = [];
  let value = Buffer.concat([cached], pageBytes);
  for (const { sequence, from, to, old } of changes.toReversed()) {
    versions.push({ sequence, value });
    value = Buffer.from(value).fill(0, from - page, to - page);
    value.set(old, from - page);
  }
  versions.push({ sequence: 0, value });
  return versions.reverse();
}

/** Returns the old bytes of a page, from the first that has changed to the last. */
function findLostExtent(page: number, before: Buffer, after: Buffer): Extent | undefined {
  if (before.equals(after)) return undefined;
  const isLost = (byte: number, at: number): boolean => byte !== after[at];
  const from = before.findIndex(isLost);
  if (from < 0) return undefined;
  return { offset: page + from, bytes: before.subarray(from, before.findLastIndex(isLost) + 1) };
}
