import { lstat, mkdir } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { getUserId } from '../../core/host/platform.ts';

/** The directory in which dtest records what it must clean up. Tests may use another. */
export function defaultStateDir(): string {
  return join(tmpdir(), `dtest-${getUserId()}`);
}

/**
 * Creates a private subdirectory. Other users can write to the temporary directory, so a state
 * directory with another owner is rejected.
 */
export async function ensureStateDirectory(stateDir: string, name: string): Promise<string> {
  await mkdir(stateDir, { recursive: true, mode: 0o700 });
  const found = await lstat(stateDir);
  if (!found.isDirectory() || found.uid !== getUserId()) {
    throw new Error(
      `expected ${stateDir} to be a directory owned by the current user, but it belongs to user ${found.uid}; ` +
        'remove it, or set TMPDIR to a directory that you own',
    );
  }
  const directory = join(stateDir, name);
  await mkdir(directory, { recursive: true, mode: 0o700 });
  return directory;
}
