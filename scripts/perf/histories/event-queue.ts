import { findPartitionPoint } from '../../../core/collections/binary-search.ts';

/** A priority queue ordered by time, and by insertion for equal times. */
export interface EventQueue<Item> {
  add(atNs: number, item: Item): void;
  /** Removes and returns the earliest item, or null if the queue is empty. */
  next(): { readonly atNs: number; readonly item: Item } | null;
}

/** Creates an event queue. A sorted array is enough for a few events per client. */
export function createEventQueue<Item>(): EventQueue<Item> {
  const entries: { readonly atNs: number; readonly item: Item }[] = [];
  return {
    add(atNs, item) {
      const index = findPartitionPoint(entries.length, (at) => (entries[at]?.atNs ?? 0) <= atNs);
      entries.splice(index, 0, { atNs, item });
    },
    next: () => entries.shift() ?? null,
  };
}
