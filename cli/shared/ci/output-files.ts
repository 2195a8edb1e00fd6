import { mkdir, stat, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { UsageError, messageOf } from '../../../core/failure.ts';

/** The paths of the requested CI reports. */
export interface ReportFiles {
  readonly junit: string | undefined;
  readonly markdown: string | undefined;
}

type Content = string | Uint8Array;

/**
 * Throws `UsageError` before the work starts if an output path, keyed by its flag, is empty or a
 * directory.
 */
export async function validateOutputPaths(
  files: Readonly<Record<string, string | undefined>>,
): Promise<void> {
  for (const [flag, path] of Object.entries(files)) {
    if (path === undefined) continue;
    if (path.trim() === '') throw new UsageError(`expected --${flag} to name a file, got nothing`);
    const found = await stat(path).catch(() => null);
    if (found?.isDirectory() !== true) continue;
    throw new UsageError(`expected --${flag} to name a file, got the directory ${path}`);
  }
}

/**
 * Renders and writes the files that have a path. Returns the write errors instead of throwing, so
 * that the verdict is still printed.
 */
export async function writeFiles(
  files: readonly (readonly [string | undefined, () => Content | Promise<Content>])[],
): Promise<readonly string[]> {
  const errors: string[] = [];
  for (const [path, content] of files) {
    if (path === undefined) continue;
    const rendered = await content();
    try {
      await mkdir(dirname(path), { recursive: true });
      await writeFile(path, rendered);
    } catch (error) {
      errors.push(`${path} could not be written: ${messageOf(error)}`);
    }
  }
  return errors;
}
