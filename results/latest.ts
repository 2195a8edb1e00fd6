import { existsSync } from 'node:fs';
import { readdir, rename, rm, symlink } from 'node:fs/promises';
import { join, relative } from 'node:path';

/** Atomically points the `<store>/latest` link at a run directory. */
export async function pointLatestAt(store: string, path: string): Promise<void> {
  const temporary = join(store, `.latest-${crypto.randomUUID()}`);
  await symlink(relative(store, path), temporary);
  await rename(temporary, join(store, 'latest'));
}

/**
 * If the target of `<store>/latest` was deleted, points it at the newest remaining directory that
 * contains one of `files`. Directory names are timestamps.
 */
export async function repairLatest(store: string, files: readonly string[]): Promise<void> {
  const link = join(store, 'latest');
  if (existsSync(link)) return;
  const newest = await findNewestDirectory(store, files);
  const repaired = newest === undefined ? rm(link, { force: true }) : pointLatestAt(store, newest);
  // A read-only results directory is still usable without the link.
  await repaired.catch(() => undefined);
}

/** Finds the newest directory of any name that contains one of `files`. */
export async function findNewestDirectory(
  store: string,
  files: readonly string[],
): Promise<string | undefined> {
  let newest = '';
  let timestamp = '';
  for (const name of await listDirectory(store)) {
    if (name === 'latest') continue;
    for (const stamp of await listDirectory(join(store, name))) {
      const path = join(store, name, stamp);
      if (stamp <= timestamp || !files.some((file) => existsSync(join(path, file)))) continue;
      newest = path;
      timestamp = stamp;
    }
  }
  return newest === '' ? undefined : newest;
}

function listDirectory(directory: string): Promise<readonly string[]> {
  return readdir(directory).catch(() => []);
}
