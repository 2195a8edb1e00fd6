import { createSnapshot } from '../search/live-search.ts';
import {
  type LivePartition,
  type LivePartitionOptions,
  createLivePartition,
} from './live-partition.ts';
import type { IdlePartition } from './partition-checker.ts';

/** All partitions of a history that is still being written. */
export interface LivePartitions {
  count(): number;
  /** The number of buffered events in all partitions. */
  held(): number;
  of(key: string | null): LivePartition;
  /** Checks all of a partition's events that are not blocked. */
  advance(part: LivePartition): void;
  /** The partitions that have buffered events. */
  waiting(): readonly LivePartition[];
  /** The number of operations checked so far. */
  operations(): number;
  /** The partitions that are not idle. */
  busy(): readonly LivePartition[];
}

/** Keeps this many searches in memory. The others are saved as plain data. */
const maxLoaded = 256;

/**
 * Creates the table of a streaming check's sub-histories (usually one per key). Most keys of a long
 * history are idle at any time and keep only their possible states, so a million keys need a few
 * hundred megabytes.
 */
export function createLivePartitions(
  options: Omit<LivePartitionOptions, 'key' | 'from'>,
): LivePartitions {
  const start = { saved: createSnapshot([options.model.init]), operations: 0 };
  const idle = new Map<string | null, IdlePartition>();
  const busy = new Map<string | null, LivePartition>();
  const heldIn = new Map<LivePartition, number>();
  let held = 0;
  /** The partitions whose search is in memory, least recently used first. */
  const loaded = new Set<LivePartition>();

  const countHeld = (part: LivePartition): void => {
    const now = part.held();
    const before = heldIn.get(part) ?? 0;
    if (now === before) return;
    held += now - before;
    if (now === 0) heldIn.delete(part);
    else heldIn.set(part, now);
  };
  const markIdle = (part: LivePartition): void => {
    busy.delete(part.key);
    idle.set(part.key, part.checker.rest());
  };
  const evictIdle = (): void => {
    for (const part of loaded) {
      if (loaded.size <= maxLoaded / 2) return;
      if (!part.isIdle()) continue;
      part.checker.unload();
      loaded.delete(part);
      markIdle(part);
    }
  };
  return {
    count: () => idle.size + busy.size,
    held: () => held,
    of(key) {
      let part = busy.get(key);
      if (part === undefined) {
        const from = idle.get(key) ?? start;
        busy.set(key, (part = createLivePartition({ ...options, key, from })));
        idle.delete(key);
      }
      return part;
    },
    advance(part) {
      part.advance();
      countHeld(part);
      loaded.delete(part);
      if (part.checker.isLoaded()) loaded.add(part);
      else if (part.checker.outcome === 'open' && part.isIdle()) markIdle(part);
      if (loaded.size > maxLoaded) evictIdle();
    },
    waiting: () => [...heldIn.keys()],
    operations() {
      let sum = 0;
      for (const { operations } of idle.values()) sum += operations;
      for (const { checker } of busy.values()) sum += checker.operations;
      return sum;
    },
    busy: () => [...busy.values()],
  };
}
