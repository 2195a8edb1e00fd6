import type { Command } from '../consensus.ts';
import { entryAt, lastIndexOf } from '../raft/log.ts';

export { entriesBetween, entryAt, lastIndexOf } from '../raft/log.ts';

/**
 * A log entry. Each view has one primary in one incarnation, so view and index identify an entry.
 */
export interface Entry {
  readonly view: number;
  readonly command: Command;
}

/** The entries after `baseIndex`, with non-decreasing views. */
export interface ViewLog {
  baseIndex: number;
  baseView: number;
  readonly entries: Entry[];
}

/** Returns the view of the entry at an index, or undefined if the entry is absent or compacted. */
export function viewAt(log: ViewLog, index: number): number | undefined {
  return index === log.baseIndex ? log.baseView : entryAt(log, index)?.view;
}

/** Truncates the log at `index` and appends the entries there. */
export function appendAt(log: ViewLog, index: number, entries: readonly Entry[]): void {
  const at = index - log.baseIndex - 1;
  if (at < 0 || at > log.entries.length) {
    const range = `${log.baseIndex + 1} to ${lastIndexOf(log) + 1}`;
    throw new Error(`expected to append at an index from ${range}, got ${index}`);
  }
  if (at < log.entries.length) log.entries.length = at;
  for (const entry of entries) log.entries.push(entry);
}

/** Discards the entries up to `index`, which must be in the log. */
export function compactThrough(log: ViewLog, index: number): void {
  if (index <= log.baseIndex) return;
  const view = viewAt(log, index);
  if (view === undefined) throw new Error(`expected an entry at ${index}, the log has none`);
  log.entries.splice(0, index - log.baseIndex);
  log.baseIndex = index;
  log.baseView = view;
}

/** Empties the log and restarts it after a snapshot. */
export function resetLog(log: ViewLog, index: number, view: number): void {
  log.entries.length = 0;
  log.baseIndex = index;
  log.baseView = view;
}

/**
 * Returns the last index, at most `index` and not before the base, whose entry has a view of at
 * most `view`. A log that has `view` at `index` can match this one only up to there.
 */
export function lastIndexUpToView(log: ViewLog, index: number, view: number): number {
  let low = log.baseIndex;
  let high = Math.min(index, lastIndexOf(log));
  while (low < high) {
    const middle = Math.ceil((low + high) / 2);
    if ((viewAt(log, middle) ?? Infinity) <= view) low = middle;
    else high = middle - 1;
  }
  return Math.min(low, index);
}
