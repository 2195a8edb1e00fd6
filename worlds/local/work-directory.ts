// The nodes' files, their raw logs and their copies of the project are not masked. They therefore lie beside
// the results directory and not in it: CI uploads that directory also after dtest was killed.
import { randomBytes } from 'node:crypto';
import { mkdir, readdir } from 'node:fs/promises';
import { basename, join, resolve } from 'node:path';
import { addPublicTexts } from '../../core/secrets/mask.ts';
import { createFile, removeIfEmpty, removeInside } from '../../core/host/files.ts';
import { findTemporaryRoot } from './temporary-root.ts';

export const workDirectoryPrefix = '.dtest-work-';
const ignoreFile = '.gitignore';

/**
 * Creates a directory for the nodes of a cluster, whose name ends with `label`. It is in `parent` if
 * possible, because the temporary directory may be in memory, where fsync is free.
 */
export async function createWorkDirectory(parent: string, label: string): Promise<string> {
  const name = `${workDirectoryPrefix}${label}`;
  const create = async (path: string): Promise<string> => {
    await mkdir(path);
    return path;
  };
  // In a container, the results directory is often the only one that may be written.
  const path = await create(resolve(parent, name)).catch(() =>
    create(join(findTemporaryRoot(), `${name}-${randomBytes(2).toString('hex')}`)),
  );
  addPublicTexts([path]);
  createFile(join(path, ignoreFile), '*\n');
  return path;
}

/** Removes a work directory in which no node has left anything. */
export async function removeEmptyWorkDirectory(path: string): Promise<void> {
  const names = await readdir(path).catch(() => null);
  const isOwn = basename(path).startsWith(workDirectoryPrefix);
  if (isOwn && names?.join() === ignoreFile) await removeInside(path, ignoreFile);
  await removeIfEmpty(path);
}
