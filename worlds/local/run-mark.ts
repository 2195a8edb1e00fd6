import { lstat, mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { isLinux, procPath } from '../../core/platform.ts';
import { type ProcessEntry, processTable } from './process-table.ts';

const variable = 'DTEST_RUN';
const markFile = '.dtest-run';

/** Returns the environment variable that marks every process of a run. Children inherit it. */
export function markedEnvironment(mark: string): Readonly<Record<string, string>> {
  return { [variable]: mark };
}

/**
 * Finds the processes whose environment has this run's marker variable, including grandchildren and
 * those that started before they could be recorded. Only Linux exposes the environment of other
 * processes, so this finds none elsewhere.
 */
export async function findMarkedProcesses(mark: string): Promise<readonly ProcessEntry[]> {
  if (!isLinux()) return [];
  const entries = await processTable.all();
  const isMarked = await Promise.all(
    entries.map(async ({ pid }) => {
      const environment = await readFile(procPath(`${pid}/environ`), 'latin1').catch(() => '');
      return environment.split('\0').includes(`${variable}=${mark}`);
    }),
  );
  return entries.filter((_, at) => isMarked[at]);
}

/** Creates a directory with a marker file that identifies its run. */
export async function createMarkedDirectory(path: string, mark: string): Promise<void> {
  await mkdir(path);
  await writeFile(join(path, markFile), mark);
}

/**
 * Removes the directory recursively if its marker file identifies this run, and returns whether it
 * did. It does not follow a symbolic link.
 */
export async function removeMarkedDirectory(path: string, mark: string): Promise<boolean> {
  // A symlink in its place could point anywhere.
  const found = await lstat(path).catch(() => null);
  if (found?.isDirectory() !== true) return false;
  const written = await readFile(join(path, markFile), 'utf8').catch(() => null);
  if (written !== mark) return false;
  await rm(path, { recursive: true, force: true });
  return true;
}
