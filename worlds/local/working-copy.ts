/* Gives a node its own copy of a directory, so that what it writes to relative paths stays private. */
// cspell:ignore pycache dylib pyvenv
import { type Stats, constants, existsSync, statSync, utimesSync } from 'node:fs';
import { mkdir, readdir, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { forEachConcurrent } from '../../core/concurrent/for-each-concurrent.ts';
import { containsPath } from '../../core/host/contains-path.ts';
import { createCopy, listFiles } from '../../core/host/files.ts';
import { workDirectoryPrefix } from './work-directory.ts';

const maxBytes = 500_000_000;
const minLinkedBytes = 200_000;
/** One at a time, each copy would wait for a thread and then for the event loop, which takes longer than copying. */
const concurrentCopies = 32;
const skipped = /^(?:\.git|__pycache__)$/;
/** Dependencies and build caches are large, and nodes keep no data in them. */
const linkedDirectories = /^(?:node_modules|vendor|third_party|target|_deps|CMakeFiles|\.gradle)$/;
const libraries = /\.(?:jar|so|dylib|a|o|tgz)$/;

/** Returns the working directory of a node that runs in a copy. */
export function getWorkingCopy(nodeDirectory: string): string {
  return join(nodeDirectory, 'work');
}

/**
 * Copies a directory without the results of dtest. Large programs and dependencies become symbolic
 * links. Rejects if the rest is too large.
 */
export async function createWorkingCopy(source: string, target: string): Promise<void> {
  let bytes = 0;
  const files: CopiedFile[] = [];
  const copyDirectory = async (from: string, to: string): Promise<void> => {
    await mkdir(to);
    for (const entry of await readdir(from, { withFileTypes: true })) {
      const path = join(from, entry.name);
      const copy = join(to, entry.name);
      if (skipped.test(entry.name) || path === target) continue;
      if (entry.isSymbolicLink() || (entry.isDirectory() && holdsDependencies(path, entry.name))) {
        await symlink(path, copy);
      } else if (entry.isDirectory() && !isRunDirectory(path, entry.name, target)) {
        await copyDirectory(path, copy);
      } else if (entry.isFile()) {
        const stats = statSync(path);
        if (isLargeProgram(path, stats)) {
          await symlink(path, copy);
          continue;
        }
        files.push({ path, copy, stats });
        bytes += stats.size;
      }
      if (bytes <= maxBytes) continue;
      throw new Error(
        `expected at most ${maxBytes / 1e6} MB in ${source}, which each node of \`commands\` gets a copy of, but reached that at ${path}; remove old data, or use \`command\``,
      );
    }
  };
  await copyDirectory(source, target);
  await forEachConcurrent(files, { workers: concurrentCopies }, copyFile);
}

/** Lists the files of a copy that were written after a time, relative to it. */
export function listWrittenFiles(copy: string, sinceMs: number): readonly string[] {
  return listFiles(copy)
    .filter((path) => !/\.(?:pyc|class)$/.test(path))
    .filter(
      (path) => (statSync(join(copy, path), { throwIfNoEntry: false })?.mtimeMs ?? 0) > sinceMs,
    );
}

export function holdsDependencies(path: string, name: string): boolean {
  return linkedDirectories.test(name) || existsSync(join(path, 'pyvenv.cfg'));
}

/** Results and the work directories of runs, including the one in progress, may be inside the source. */
function isRunDirectory(path: string, name: string, target: string): boolean {
  if (name.startsWith(workDirectoryPrefix)) return true;
  if (containsPath(path, target)) return name.startsWith('dtest-');
  return /^\d{4}-\d\d-\d\dT/.test(name) && existsSync(join(path, 'test.json'));
}

function isLargeProgram(path: string, { size, mode }: Stats): boolean {
  return size >= minLinkedBytes && ((mode & constants.S_IXUSR) !== 0 || libraries.test(path));
}

interface CopiedFile {
  readonly path: string;
  readonly copy: string;
  readonly stats: Stats;
}

async function copyFile({ path, copy, stats }: CopiedFile): Promise<void> {
  await createCopy(path, copy);
  // Otherwise a build tool would compile everything again.
  utimesSync(copy, stats.atime, stats.mtime);
}
