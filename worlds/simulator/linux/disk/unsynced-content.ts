import type { Rng } from '../../../../core/math/rng.ts';
import { powerLossOdds } from '../../drive.ts';
import { alignDown, alignUp, pageBytes } from '../abi.ts';
import type { Content } from '../files/content.ts';

interface Extent {
  readonly offset: number;
  readonly bytes: Uint8Array;
}

/** A write within one page, or a change of the file's size to `from`. */
interface Change {
  readonly kind: 'write' | 'resize';
  readonly sequence: number;
  readonly from: number;
  readonly to: number;
  readonly oldSize: number;
  /** What the range held. The rest of it was a hole, or beyond the end. */
  readonly old: readonly Extent[];
}

/** A disk writes this much atomically, which real programs rely on. */
export const sectorBytes = 512;
const bytesPerChange = 256;

/** The changes of one file that are not durable yet, each with what undoes it. */
export class UnsyncedContent {
  readonly sinceMs: number;
  /** The memory that the changes take. */
  bytes = 0;
  /** ext4 would have saved the changes up to this sequence number, although POSIX does not require it. */
  savedOnExt4 = 0;
  readonly #content: Content;
  #changes: Change[] = [];

  constructor(content: Content, nowMs: number) {
    this.#content = content;
    this.sinceMs = nowMs;
  }

  isEmpty(): boolean {
    return this.#changes.length === 0;
  }

  write(sequence: number, offset: number, bytes: Uint8Array): void {
    const content = this.#content;
    const end = offset + bytes.length;
    const replaced = content.read(offset, bytes.length);
    let oldSize = content.size;
    for (let from = offset; from < end; from = alignUp(from + 1)) {
      const to = Math.min(end, alignUp(from + 1));
      const old = content.hasData(from)
        ? [{ offset: from, bytes: replaced.subarray(from - offset, to - offset) }]
        : [];
      this.#add({ kind: 'write', sequence, from, to, oldSize, old });
      oldSize = Math.max(oldSize, to);
    }
    content.write(offset, bytes);
  }

  resize(sequence: number, size: number): void {
    const content = this.#content;
    const oldSize = content.size;
    const old = content
      .listPages(size, oldSize)
      .map((offset) => ({ offset, bytes: content.read(offset, pageBytes) }));
    this.#add({ kind: 'resize', sequence, from: size, to: oldSize, oldSize, old });
    content.resize(size);
  }

  /** Makes the changes up to a sequence number durable: those in a range, and the size of the file. */
  save(sequence: number, from = 0, to = Infinity): void {
    const lastOfSize = this.#changes.findLastIndex(
      (change) =>
        change.sequence <= sequence && (change.kind === 'resize' || change.to > change.oldSize),
    );
    this.#take(
      (change, index) =>
        index <= lastOfSize ||
        (change.sequence <= sequence && change.from < to && from < change.to),
    );
  }

  /** Undoes the changes from a sequence number on. */
  undoFrom(sequence: number): void {
    this.#undo(this.#take((change) => change.sequence >= sequence));
  }

  /**
   * Loses the writes that a failed sync has covered. Linux marks their pages as clean, and may evict
   * them at any time. A page that was written again is still dirty, and the file keeps its size.
   */
  discard(sequence: number): void {
    const later = this.#changes.filter((change) => change.sequence > sequence);
    const dirtyPages = new Set(later.map(({ from }) => alignDown(from)));
    for (const change of listLastWrites(this.#changes).reverse())
      if (!dirtyPages.has(alignDown(change.from))) this.#restore(change, 0, Infinity);
    this.save(sequence);
  }

  /**
   * Keeps the changes up to a random one, except in some sectors. Each sector then holds what it held at
   * some time since the last sync. ext4 records a new size or a new block only after the data, so an
   * append leaves a prefix, and a block that was a hole is whole or empty. Returns whether ext4 can leave the result.
   */
  tear(rng: Rng, isExt4: boolean): boolean {
    const keptCount = rng.int(0, this.#changes.length);
    const lost = this.#take((_, index) => index >= keptCount);
    this.#undo(lost);
    const writes = listLastWrites(this.#take(() => true));
    const savedSize = writes[0]?.oldSize ?? 0;
    const appendedFrom = this.#content.size > savedSize ? alignDown(savedSize) : Infinity;
    const newPages = new Set(
      writes.filter(({ old }) => old.length === 0).map(({ from }) => alignDown(from)),
    );
    const isLost = new Map<number, boolean>();
    let isOrdered = true;
    for (const change of writes.reverse()) {
      const isAppended = change.from >= appendedFrom;
      const isNew = newPages.has(alignDown(change.from));
      if (isExt4 && isAppended) continue;
      const unit = isExt4 && isNew ? pageBytes : sectorBytes;
      for (let at = alignDown(change.from, unit); at < change.to; at += unit) {
        if (!isLost.has(at)) isLost.set(at, rng.float() < powerLossOdds.lostSector);
        if (isLost.get(at) !== true) continue;
        this.#restore(change, at, at + unit);
        lost.push(change);
        if (!isExt4 && (isAppended || isNew)) isOrdered = false;
      }
    }
    return isOrdered && lost.every(({ sequence }) => sequence > this.savedOnExt4);
  }

  #add(change: Change): void {
    this.#changes.push(change);
    this.bytes += countBytes(change);
  }

  #take(isTaken: (change: Change, index: number) => boolean): Change[] {
    const taken = this.#changes.filter(isTaken);
    this.#changes = this.#changes.filter((change, index) => !isTaken(change, index));
    for (const change of taken) this.bytes -= countBytes(change);
    return taken;
  }

  #undo(changes: readonly Change[]): void {
    for (const change of changes.toReversed()) {
      this.#content.resize(change.oldSize);
      this.#restore(change, 0, change.oldSize);
    }
  }

  /** Undoes the part of a change that lies in a range. */
  #restore(change: Change, start: number, end: number): void {
    const from = Math.max(start, change.from);
    const to = Math.min(end, change.to);
    if (from >= to) return;
    if (change.kind === 'write') this.#content.write(from, new Uint8Array(to - from));
    for (const { offset, bytes } of change.old) {
      const position = Math.max(from, offset);
      this.#content.write(position, bytes.subarray(position - offset, to - offset));
    }
  }
}

/** A change of the size that has reached the disk cannot bring older data back. */
function listLastWrites(changes: readonly Change[]): Change[] {
  return changes.slice(changes.findLastIndex(({ kind }) => kind === 'resize') + 1);
}

function countBytes({ old }: Change): number {
  return old.reduce((sum, { bytes }) => sum + bytes.length, bytesPerChange);
}
