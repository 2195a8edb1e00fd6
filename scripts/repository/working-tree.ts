// The files of a checkout as they are now, including uncommitted changes.
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { lstatSync, readFileSync, readlinkSync } from 'node:fs';
import { join } from 'node:path';

/** Lists the files that exist and that git does not ignore, by their paths from the root. */
export function listWorkingFiles(root: string): string[] {
  const args = ['ls-files', '-z', '--cached', '--others', '--exclude-standard', '--deduplicate'];
  return execFileSync('git', args, { cwd: root, encoding: 'utf8', maxBuffer: Infinity })
    .split('\0')
    .filter(
      (path) => lstatSync(join(root, path), { throwIfNoEntry: false })?.isDirectory() === false,
    )
    .sort();
}

/** Hashes the names, modes and contents of those files. A commit alone does not change the result. */
export function hashWorkingTree(root: string): string {
  const hash = createHash('sha256');
  for (const file of listWorkingFiles(root)) {
    const path = join(root, file);
    const stats = lstatSync(path);
    hash.update(`${file}\0${stats.mode}\0${stats.size}\0`);
    hash.update(stats.isSymbolicLink() ? readlinkSync(path) : readFileSync(path));
  }
  return hash.digest('hex');
}
