import type { Command } from '../consensus.ts';
import { type Configuration, type IndexedConfiguration, indexConfiguration } from './membership.ts';

/** A log entry. `command` is null for a leader's initial no-op and for configuration entries. */
export interface Entry {
  readonly term: number;
  readonly command: Command;
  readonly configuration?: Configuration;
}

/**
 * The entries after `baseIndex`. Earlier ones exist only in a snapshot. Terms never decrease from
 * one entry to the next.
 */
export interface RaftLog {
  baseIndex: number;
  baseTerm: number;
  readonly entries: Entry[];
  /**
   * The configuration at the base, then those in the entries. Truncating an entry removes its
   * configuration.
   */
  readonly configurations: IndexedConfiguration[];
}

/** What Raft's log has in common with that of view-based replication. */
export type LogSuffix<Item> = Readonly<{ baseIndex: number; entries: readonly Item[] }>;

/** Creates a log without entries that continues after `baseIndex`. */
export function emptyLog(baseIndex: number, baseTerm: number, first: Configuration): RaftLog {
  return {
    baseIndex,
    baseTerm,
    entries: [],
    configurations: [indexConfiguration(baseIndex, first)],
  };
}

/** Returns the active configuration: the latest in the log, committed or not (§6). */
export function activeConfiguration({ configurations }: RaftLog): IndexedConfiguration {
  return latest(configurations);
}

/** Returns the configuration that was active at `index`, which must not precede the base. */
export function configurationAt({ configurations }: RaftLog, index: number): Configuration {
  return latest(configurations.filter((each) => each.index <= index)).configuration;
}

function latest(configurations: readonly IndexedConfiguration[]): IndexedConfiguration {
  const last = configurations[configurations.length - 1];
  if (last === undefined) throw new Error('expected the log to know the configuration at its base');
  return last;
}

/** Returns the index of the log's last entry, or its base index if it is empty. */
export function lastIndexOf(log: LogSuffix<unknown>): number {
  return log.baseIndex + log.entries.length;
}

/** Returns the term of the log's last entry, or its base term if it is empty. */
export function lastTermOf(log: RaftLog): number {
  return log.entries.at(-1)?.term ?? log.baseTerm;
}

/** Returns the term of the entry at `index`, or undefined if it is absent or compacted. */
export function termAt(log: RaftLog, index: number): number | undefined {
  if (index === log.baseIndex) return log.baseTerm;
  return entryAt(log, index)?.term;
}

/** Returns the entry at a log index, or undefined if it is absent or compacted. */
export function entryAt<Item>(log: LogSuffix<Item>, index: number): Item | undefined {
  // V8 looks up a negative index as a property name, which makes every access here slow.
  return index > log.baseIndex ? log.entries[index - log.baseIndex - 1] : undefined;
}

/** Truncates the log from `index` on, then appends the entries. */
export function appendAt(log: RaftLog, index: number, entries: readonly Entry[]): void {
  const at = index - log.baseIndex - 1;
  if (at < 0 || at > log.entries.length) {
    const range = `${log.baseIndex + 1} to ${lastIndexOf(log) + 1}`;
    throw new Error(`expected to append at an index from ${range}, got ${index}`);
  }
  // Setting the length calls into V8's runtime, even if it does not change.
  if (at < log.entries.length) log.entries.length = at;
  while (activeConfiguration(log).index >= index) log.configurations.pop();
  for (const entry of entries) {
    log.entries.push(entry);
    if (entry.configuration === undefined) continue;
    log.configurations.push(indexConfiguration(lastIndexOf(log), entry.configuration));
  }
}

/** Returns the entries from `index` to `until`, inclusive. */
export function entriesBetween<Item>(log: LogSuffix<Item>, index: number, until: number): Item[] {
  return log.entries.slice(index - log.baseIndex - 1, Math.max(0, until - log.baseIndex));
}

/** Discards the entries up to and including `index`, which must be in the log. */
export function compactThrough(log: RaftLog, index: number): void {
  if (index <= log.baseIndex) return;
  const term = termAt(log, index);
  if (term === undefined) throw new Error(`expected an entry at ${index}, the log has none`);
  log.entries.splice(0, index - log.baseIndex);
  log.baseIndex = index;
  log.baseTerm = term;
  const { configurations } = log;
  while ((configurations[1]?.index ?? Infinity) <= index) configurations.shift();
}

/** Empties the log and moves its base to a snapshot. */
export function resetToSnapshot(
  log: RaftLog,
  { index, term, configuration }: { index: number; term: number; configuration: Configuration },
): void {
  log.entries.length = 0;
  log.baseIndex = index;
  log.baseTerm = term;
  log.configurations.length = 0;
  log.configurations.push(indexConfiguration(index, configuration));
}

/**
 * Returns the last index, between the base and `index`, whose term is at most `term`. A log that
 * has `term` at `index` can match this one only up to there. This is the term-skipping optimization
 * at the end of §5.3, as a binary search because terms never decrease.
 */
export function lastIndexWithTermUpTo(log: RaftLog, index: number, term: number): number {
  let low = log.baseIndex;
  let high = Math.min(index, lastIndexOf(log));
  while (low < high) {
    const middle = Math.ceil((low + high) / 2);
    if ((termAt(log, middle) ?? Infinity) <= term) low = middle;
    else high = middle - 1;
  }
  return Math.min(low, index);
}
