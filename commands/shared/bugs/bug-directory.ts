// Reads everything below a directory of bugs. A file that is passed over without a word may be a
// regression test, so each one is read as a bug, reported as something else, or stops the command.
import { existsSync, realpathSync } from 'node:fs';
import { readdir, stat } from 'node:fs/promises';
import { basename, dirname, join, relative, resolve } from 'node:path';
import type { System } from '../../../core/system/system.ts';
import { type BugFile, readBugFile } from './bug-file.ts';

const directoryName = 'dtest-bugs';

export interface BugDirectory {
  /** In the order of their paths. */
  readonly files: readonly BugFile[];
  /** The paths of the entries that are no bug files, such as a README or a backup. */
  readonly others: readonly string[];
}

/** It lies beside the system file, or in the working directory if the system has none. */
export function getBugDirectory({ file }: Pick<System, 'file'>): string {
  const parent = realpathSync(file === undefined ? '.' : dirname(file.path));
  return relative('.', join(parent, directoryName));
}

/** Returns the directory of bugs below which a file lies, or undefined if there is none. */
export function findBugDirectory(path: string): string | undefined {
  for (let at = dirname(resolve(path)); at !== dirname(at); at = dirname(at))
    if (basename(at) === directoryName) return relative('.', at) || '.';
  return undefined;
}

/** Throws `UsageError` if any bug file in it is invalid. */
export async function readBugDirectory(directory: string): Promise<BugDirectory> {
  const paths = existsSync(directory) ? await listPaths(directory, new Set()) : [];
  const { bugs = [], others = [] } = Object.groupBy(paths.sort(), (path) =>
    /^[^.].*\.json$/iu.test(basename(path)) ? 'bugs' : 'others',
  );
  return { files: await Promise.all(bugs.map(readBugFile)), others };
}

/** Follows symbolic links, but enters each directory only once. */
async function listPaths(directory: string, visited: Set<string>): Promise<string[]> {
  if (visited.has(realpathSync(directory))) return [];
  visited.add(realpathSync(directory));
  const paths: string[] = [];
  for (const name of await readdir(directory)) {
    const path = join(directory, name);
    const isDirectory = (await stat(path).catch(() => undefined))?.isDirectory() === true;
    paths.push(...(isDirectory ? await listPaths(path, visited) : [path]));
  }
  return paths;
}
