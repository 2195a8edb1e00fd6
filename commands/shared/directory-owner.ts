// A result's directory names the process that is writing it, so that no other command deletes or continues it.
import { lstat, readFile, utimes } from 'node:fs/promises';
import { join } from 'node:path';
import { UsageError } from '../../core/failure.ts';
import { checkOwner, ownerMark } from '../../worlds/shared/owner.ts';
import { createFile, removeInside } from '../../core/host/files.ts';

/** Exists while the owner writes the directory, and after it was killed. */
export const ownerFile = '.owner';

const maxMarkBytes = 1000;
/** An owner on another machine or in a container cannot be looked up, so it shows by touching its file. */
const touchIntervalMs = 5000;
/** If this is too short, a busy owner counts as gone. If it is too long, the resumption of a killed one must wait. */
const maxUntouchedMs = 60_000;

/** Makes this process the owner of a directory until the result is disposed. Throws `UsageError` if it has one. */
export async function claimDirectory(directory: string): Promise<AsyncDisposable> {
  const path = join(directory, ownerFile);
  await assertNotInUse(directory);
  await removeInside(directory, ownerFile);
  await Promise.try(createFile, path, ownerMark()).catch((error: unknown) => {
    // A full disk shows when results are saved.
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') throw createInUseError(directory);
  });
  const touch = (): void => void utimes(path, new Date(), new Date()).catch(() => undefined);
  const timer = setInterval(touch, touchIntervalMs).unref();
  return {
    async [Symbol.asyncDispose]() {
      clearInterval(timer);
      await removeInside(directory, ownerFile).catch(() => undefined);
    },
  };
}

/** Whether the owner of a directory is still running. */
export async function isInUse(directory: string, nowMs = Date.now()): Promise<boolean> {
  const path = join(directory, ownerFile);
  const stats = await lstat(path).catch(() => null);
  if (stats?.isFile() !== true || stats.size > maxMarkBytes) return false;
  const mark = await readFile(path, 'utf8').catch(() => null);
  if (mark === null) return false;
  const state = checkOwner(mark);
  return state === 'unknown' ? nowMs - stats.mtimeMs < maxUntouchedMs : state === 'running';
}

export async function assertNotInUse(directory: string): Promise<void> {
  if (await isInUse(directory)) throw createInUseError(directory);
}

function createInUseError(directory: string): UsageError {
  return new UsageError(
    `expected a result that has ended, but another dtest is still writing ${directory}; wait for it or stop it, or delete ${ownerFile} there if this is only a copy`,
  );
}
