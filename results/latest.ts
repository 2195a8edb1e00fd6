import { existsSync } from 'node:fs';
import { readdir, symlink } from 'node:fs/promises';
import { join, relative } from 'node:path';
import { createDraftInside, isLink, removeInside } from '../core/host/files.ts';
import { UsageError } from '../core/failure.ts';

/** Atomically points the `<store>/latest` link at a run directory. Rejects if that name is not a link. */
export async function pointLatestAt(store: string, path: string): Promise<void> {
  const link = join(store, 'latest');
  if (existsSync(link) && !isLink(link)) {
    throw new UsageError(
      `expected ${link} to be dtest's link to the newest result, but it is no link; move it, or choose another --store`,
    );
  }
  using draft = createDraftInside(store);
  await symlink(relative(store, path), draft.path);
  draft.publish('latest');
}

/**
 * If the target of `<store>/latest` was deleted, points it at the newest remaining directory that
 * contains one of `files`. Directory names are timestamps.
 */
export async function repairLatest(store: string, files: readonly string[]): Promise<void> {
  const link = join(store, 'latest');
  if (existsSync(link)) return;
  const newest = await findNewestDirectory(store, files);
  const repaired =
    newest === undefined ? removeInside(store, 'latest') : pointLatestAt(store, newest);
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
