import type { Rng } from '../../../../core/math/rng.ts';
import { powerLossOdds } from '../../drive.ts';
import { Directory, type Inode, type RegularFile } from '../files/inodes.ts';

/** The change of one name. */
export interface Slot {
  readonly directory: Directory;
  readonly name: string;
  readonly before: Inode | undefined;
  readonly after: Inode | undefined;
}

/** An atomic change of metadata. */
export interface JournalEntry {
  readonly sequence: number;
  readonly atMs: number;
  /** The name that changes, for the log. */
  readonly path?: string;
  readonly slots: readonly Slot[];
  /** On ext4, the earlier changes of this file reach the disk before the entry does. */
  readonly file?: RegularFile | undefined;
  readonly isResize?: true;
}

export interface LostEntry extends JournalEntry {
  readonly isKeptOnExt4: boolean;
}

/**
 * The changes of metadata that are not durable yet. ext4 saves them in order, and all of them at any
 * sync. POSIX promises only that the sync of a directory saves its own names.
 */
export class Journal {
  entries: JournalEntry[] = [];
  readonly #isExt4: boolean;
  readonly #onCommit: (entry: JournalEntry) => void;
  /** ext4 has committed the entries up to this sequence number, or would have. */
  #committed = 0;

  constructor(isExt4: boolean, onCommit: (entry: JournalEntry) => void) {
    this.#isExt4 = isExt4;
    this.#onCommit = onCommit;
  }

  /** Makes a change, and keeps what undoes it. */
  add(entry: JournalEntry): void {
    for (const { before } of entry.slots) before?.retain();
    for (const { directory, name, after } of entry.slots) directory.set(name, after);
    this.entries.push(entry);
  }

  /** Commits the entries up to a sequence number. Under POSIX's rules, only the names in `scope` become durable. */
  commit(sequence: number, scope?: Inode | 'all'): void {
    if (this.entries.length === 0) return;
    this.#commitOnExt4(sequence);
    const isCovered = ({ slots }: JournalEntry): boolean =>
      this.#isExt4 ||
      scope === 'all' ||
      slots.length === 0 ||
      slots.some(({ directory }) => directory === scope);
    this.#save((entry) => entry.sequence <= sequence && isCovered(entry));
  }

  /** Undoes some of the changes of names, and returns all entries that were lost. */
  losePower(rng: Rng): LostEntry[] {
    if (this.#isExt4)
      this.commit(this.entries[rng.int(-1, this.entries.length - 1)]?.sequence ?? 0);
    else this.#save(({ slots }) => slots.length > 0 && rng.float() < powerLossOdds.keptName);
    const lost = this.entries.splice(0);
    for (const { slots } of lost.toReversed())
      for (const { directory, name, before } of slots) directory.set(name, before);
    lost.forEach(release);
    return lost.map((entry) => ({ ...entry, isKeptOnExt4: entry.sequence <= this.#committed }));
  }

  #commitOnExt4(sequence: number): void {
    if (sequence <= this.#committed) return;
    for (const entry of this.entries)
      if (entry.sequence > this.#committed && entry.sequence <= sequence) this.#onCommit(entry);
    this.#committed = sequence;
  }

  /** Makes some entries durable, and the earlier ones that they need. */
  #save(isChosen: (entry: JournalEntry) => boolean): void {
    const saved: JournalEntry[] = [];
    const left: JournalEntry[] = [];
    for (const entry of this.entries.toReversed())
      (isChosen(entry) || saved.some((later) => needs(later, entry)) ? saved : left).push(entry);
    this.#commitOnExt4(saved[0]?.sequence ?? 0);
    this.entries = left.reverse();
    saved.forEach(release);
  }
}

/** Whether a change could not have been made without an earlier one, or would cut a file off from the root. */
function needs(later: JournalEntry, earlier: JournalEntry): boolean {
  const isRename = later.slots.length > 1;
  return later.slots.some((one) =>
    earlier.slots.some(
      (other) =>
        (one.directory === other.directory && one.name === other.name) ||
        one.before === other.directory ||
        (isRename && other.after instanceof Directory),
    ),
  );
}

function release({ slots }: JournalEntry): void {
  for (const { before } of slots) before?.release();
}
