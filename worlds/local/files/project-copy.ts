/* Copies a project for its nodes, and tells what they have written to the copy. */
import {
  chmodSync,
  lchownSync,
  lstatSync,
  mkdirSync,
  readlinkSync,
  symlinkSync,
  utimesSync,
} from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { forEachConcurrent } from '../../../core/concurrent/for-each-concurrent.ts';
import { containsPath } from '../../../core/host/contains-path.ts';
import { createCopy, createFile, listFiles } from '../../../core/host/files.ts';
import { isRootUser } from '../../../core/host/platform.ts';
import { workDirectoryPrefix } from '../work-directory.ts';
import type { FileLayout } from './layout.ts';
import type { ProjectEntry } from './project-entries.ts';

/** One at a time, each copy would wait for a thread and then for the event loop, which takes longer than copying. */
const concurrentCopies = 32;

/** Copies the entries to `target`. Each one that is not copied gets a mount point in a view, and else a link. */
export async function copyProject(
  { project, hasView }: Pick<FileLayout, 'project' | 'hasView'>,
  entries: readonly ProjectEntry[],
  target: string,
): Promise<void> {
  const place = (path: string): string => join(target, relative(project, path));
  mkdirSync(target, { recursive: true });
  for (const { path, stats, isCopied } of entries) {
    if (!isCopied && !hasView) symlinkSync(path, place(path));
    else if (stats.isDirectory()) mkdirSync(place(path), { recursive: true });
    else if (!isCopied) createFile(place(path), '');
    else if (stats.isSymbolicLink()) symlinkSync(retargetLink(project, path), place(path));
  }
  const copied = entries.filter(({ isCopied }) => isCopied);
  const files = copied.filter(({ stats }) => stats.isFile());
  await forEachConcurrent(files, { workers: concurrentCopies }, async (file) => {
    await createCopy(file.path, place(file.path)).then(
      () => copyAttributes(file, place(file.path)),
      ignoreVanished,
    );
  });
  // A directory may be read-only, so it comes after its content.
  const root = { path: project, stats: lstatSync(project) };
  for (const each of [...copied.filter(({ stats }) => stats.isDirectory()), root])
    copyAttributes(each, place(each.path));
}

/** Lists the files of a copy that were written after a time, relative to it. */
export function listWrittenFiles(copy: string, sinceMs: number): readonly string[] {
  return listFiles(copy)
    .filter((path) => !/\.(?:pyc|class)$/.test(path) && !path.includes(workDirectoryPrefix))
    .filter(
      (path) => (lstatSync(join(copy, path), { throwIfNoEntry: false })?.mtimeMs ?? 0) > sinceMs,
    );
}

/** A link within the project leads into the copy, and any other to where it did. */
function retargetLink(project: string, path: string): string {
  const target = resolve(dirname(path), readlinkSync(path));
  return containsPath(project, target) ? relative(dirname(path), target) || '.' : target;
}

/** With other times, a build tool would compile everything again. Root may start a node as the owner. */
function copyAttributes({ stats }: Pick<ProjectEntry, 'stats'>, copy: string): void {
  if (isRootUser()) lchownSync(copy, stats.uid, stats.gid);
  if (stats.isDirectory()) chmodSync(copy, stats.mode);
  utimesSync(copy, stats.atimeMs / 1000, stats.mtimeMs / 1000);
}

function ignoreVanished(error: NodeJS.ErrnoException): void {
  if (error.code !== 'ENOENT') throw error;
}
