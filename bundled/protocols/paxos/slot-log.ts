import type { Command } from '../consensus.ts';
import type { Ballot } from './ballot.ts';

/** A slot's accepted value, and the highest ballot in which it was accepted. */
export interface Entry {
  readonly ballot: Ballot;
  readonly command: Command;
}

/**
 * Entries by slot, starting at `base + 1`. Slots are numbered from 1. They are independent in
 * Paxos, so there may be gaps, but the last entry always exists.
 */
export interface SlotLog {
  base: number;
  readonly entries: (Entry | undefined)[];
}

/** Creates an empty log whose first slot is `base + 1`. */
export function createSlotLog(base: number): SlotLog {
  return { base, entries: [] };
}

/** Returns the entry in a slot, or undefined if the slot is empty or compacted. */
export function entryAt(log: SlotLog, slot: number): Entry | undefined {
  return log.entries[slot - log.base - 1];
}

/** Returns the highest slot with an entry, or the base if there is none. */
export function lastSlot(log: SlotLog): number {
  return log.base + log.entries.length;
}

/** Stores an entry in a slot above the base. */
export function setEntry(log: SlotLog, slot: number, entry: Entry): void {
  if (slot <= log.base) {
    throw new Error(`expected a slot above ${log.base}, got ${slot}, which is compacted away`);
  }
  // Fill gaps with `undefined` instead of leaving holes, which keeps the array dense and fast.
  while (lastSlot(log) < slot - 1) log.entries.push(undefined);
  log.entries[slot - log.base - 1] = entry;
}

/** Drops every entry up to and including this slot. */
export function compactThrough(log: SlotLog, slot: number): void {
  if (slot <= log.base) return;
  log.entries.splice(0, slot - log.base);
  log.base = slot;
}
