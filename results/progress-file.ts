import { join } from 'node:path';
import { removeInside } from '../core/host/files.ts';
import { writeJson } from './run-directory.ts';

/** Rewritten every second while a benchmark or campaign runs, and deleted when it ends. */
export const progressFile = 'progress.json';

const intervalMs = 1000;

/**
 * Periodically writes the result of `read` as JSON to the directory's progress file. Disposing it
 * stops the writes and deletes the file.
 */
export function startProgressFile(directory: string, read: () => object): AsyncDisposable {
  const path = join(directory, progressFile);
  let writing: Promise<void> | null = null;
  const write = (): void => {
    // Ignore write errors. A full disk is reported when results are saved.
    writing ??= writeJson(path, read())
      .catch(() => undefined)
      .finally(() => (writing = null));
  };
  const timer = setInterval(write, intervalMs);
  write();
  return {
    async [Symbol.asyncDispose]() {
      clearInterval(timer);
      await writing;
      await removeInside(directory, progressFile);
    },
  };
}
