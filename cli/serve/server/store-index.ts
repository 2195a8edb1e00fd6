import { ownerFile } from '../../../commands/shared/directory-owner.ts';
import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { mapConcurrent } from '../../../core/concurrent/for-each-concurrent.ts';
import { type Entry, readEntry } from './entry.ts';
import { type EntryId, entryId, resolveEntryDirectory, formatEntryId } from './paths.ts';
import { resultKinds } from '../../../results/kinds.ts';

/**
 * A cached index of the results directory, newest first. An entry is reread only when its files
 * change.
 */
export interface StoreIndex {
  entries(): Promise<readonly Entry[]>;
  entry(id: EntryId): Promise<Entry | null>;
}

/** Concurrent directory reads: enough to keep a disk busy, and below any open-file limit. */
const concurrency = 16;
/** Beyond this limit, only the newest entries are listed. */
const maxEntries = 100_000;

interface CachedEntry {
  /** Modification times and sizes of the files when they were read. */
  readonly stamp: string;
  readonly entry: Entry | null;
}

/** Creates a cached index of the results directory. */
export function createStoreIndex(store: string): StoreIndex {
  const cache = new Map<string, CachedEntry>();
  const refresh = async (id: EntryId): Promise<Entry | null> => {
    const key = formatEntryId(id);
    const path = await resolveEntryDirectory(store, id);
    if (path === null) {
      cache.delete(key);
      return null;
    }
    const stamp = await stampOf(path);
    const cached = cache.get(key);
    // Always reread a running entry: it becomes unfinished when its owner is killed, without any
    // file changing.
    if (cached?.stamp === stamp && cached.entry?.state !== 'running') return cached.entry;
    const entry = await readEntry(path);
    cache.set(key, { stamp, entry });
    return entry;
  };
  let scanning: Promise<readonly Entry[]> | null = null;
  const scan = async (): Promise<readonly Entry[]> => {
    const ids = await listEntryIds(store);
    const known = new Set(ids.map(formatEntryId));
    for (const key of cache.keys()) if (!known.has(key)) cache.delete(key);
    const entries = await mapConcurrent(ids, concurrency, refresh);
    return entries
      .filter((entry) => entry !== null)
      .sort((one, other) => (one.startedAt < other.startedAt ? 1 : -1));
  };
  return {
    entry: refresh,
    /** Concurrent requests share one scan. */
    entries() {
      scanning ??= scan().finally(() => (scanning = null));
      return scanning;
    },
  };
}

async function listEntryIds(store: string): Promise<readonly EntryId[]> {
  const names = await listDirectories(store);
  const perName = await mapConcurrent(names, concurrency, async (name) => {
    const stamps = await listDirectories(join(store, name));
    return stamps.map((timestamp) => entryId(name, timestamp)).filter((id) => id !== null);
  });
  const ids = perName.flat();
  if (ids.length <= maxEntries) return ids;
  return ids.sort((one, other) => (one.timestamp < other.timestamp ? 1 : -1)).slice(0, maxEntries);
}

/** Lists subdirectories, excluding symbolic links, which could lead anywhere. */
async function listDirectories(path: string): Promise<readonly string[]> {
  const found = await readdir(path, { withFileTypes: true }).catch(() => []);
  return found.filter((each) => each.isDirectory()).map(({ name }) => name);
}

async function stampOf(path: string): Promise<string> {
  const files = Object.values(resultKinds).flatMap(({ marker, end }) => [marker, end]);
  const stamps = await Promise.all(
    [...new Set([...files, ownerFile])].map(async (file) => {
      const found = await stat(join(path, file)).catch(() => null);
      return found === null ? '' : `${found.mtimeMs}/${found.size}`;
    }),
  );
  return stamps.join(' ');
}
