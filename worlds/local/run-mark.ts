import { mkdir, readFile, readlink } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { isLinux, procPath } from '../../core/host/platform.ts';
import { createFile, removeOwnDirectory } from '../../core/host/files.ts';
import { type ProcessEntry, processTable } from './process-table.ts';

const variable = 'DTEST_RUN';
const markFile = '.dtest-run';

/** Returns the environment variable that marks every process of a run. Children inherit it. */
export function markedEnvironment(mark: string): Readonly<Record<string, string>> {
  return { [variable]: mark };
}

/**
 * Finds the processes whose environment has this run's marker variable, including grandchildren and
 * those that started before they could be recorded.
 */
export async function findMarkedProcesses(mark: string): Promise<readonly ProcessEntry[]> {
  const entries = await processTable.all();
  const environments = await readEnvironments(entries.map(({ pid }) => pid));
  return entries.filter(({ pid }) => environments.get(pid)?.includes(`${variable}=${mark}`));
}

/** Reads the assignments with which processes were started. A process that cannot be read has no entry. */
export async function readEnvironments(
  pids: readonly number[],
): Promise<ReadonlyMap<number, readonly string[]>> {
  if (pids.length === 0) return new Map();
  if (!isLinux()) return readWithPs();
  const texts = await Promise.all(
    pids.map(
      async (pid) =>
        [pid, await readFile(procPath(`${pid}/environ`), 'latin1').catch(() => '')] as const,
    ),
  );
  return new Map(texts.flatMap(([pid, text]) => (text === '' ? [] : [[pid, text.split('\0')]])));
}

async function readWithPs(): Promise<ReadonlyMap<number, readonly string[]>> {
  // The option `e` appends the environment to the command.
  const { stdout } = await execa('ps', ['axeww', '-o', 'pid=,command='], { reject: false }); // cspell:ignore axeww
  return new Map(stdout.split('\n').map((line) => [Number.parseInt(line, 10), line.split(' ')]));
}

/** Creates a directory with a marker file that identifies its run. */
export async function createMarkedDirectory(path: string, mark: string): Promise<void> {
  await mkdir(path);
  createFile(join(path, markFile), mark);
}

/**
 * Removes the directory recursively if its marker file identifies this run, and returns whether it
 * did. Of a symbolic link to such a directory, it removes only the link.
 */
export async function removeMarkedDirectory(path: string, mark: string): Promise<boolean> {
  const found = await readFile(join(path, markFile), 'utf8').catch(() => null);
  // A restart of the machine may have removed the temporary directory to which a link leads.
  if (found !== mark && !(await readlink(path).catch(() => '')).includes(mark)) return false;
  await removeOwnDirectory(path);
  return true;
}
