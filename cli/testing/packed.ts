import { cpSync, existsSync, mkdtempDisposableSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { execa } from 'execa';

const root = join(import.meta.dirname, '../..');

/**
 * Runs `npm pack` and returns the path of the tarball, which is written to the given directory.
 * Packing rewrites package.json, which other tests read, so it uses a copy of the working tree.
 */
export async function tarballIn(directory: string): Promise<string> {
  using copy = mkdtempDisposableSync(join(tmpdir(), 'dtest-pack-'));
  await copyWorkingTree(copy.path);
  symlinkSync(join(root, 'node_modules'), join(copy.path, 'node_modules'));
  const pack = ['pack', '--silent', '--pack-destination', directory];
  const { stdout } = await execa('npm', pack, { cwd: copy.path });
  return join(directory, stdout);
}

/**
 * Copies the working tree, including uncommitted changes, into a new Git repository under the given
 * directory and commits it. Returns the repository's path and `git+file:` URL.
 */
export async function repositoryIn(directory: string): Promise<{ path: string; url: string }> {
  const path = join(directory, 'dtest.git');
  await copyWorkingTree(path);
  const git = execa({ cwd: path });
  await git`git init --quiet`;
  await git`git add --all`;
  await git`git -c user.name=dtest -c user.email=dtest@localhost commit --quiet --message=all`;
  return { path, url: `git+${pathToFileURL(path).href}` };
}

async function copyWorkingTree(path: string): Promise<void> {
  const list = ['ls-files', '-z', '--cached', '--others', '--exclude-standard'];
  const { stdout } = await execa('git', list, { cwd: root });
  for (const file of stdout.split('\0')) {
    // The list ends with an empty name, and has files that were deleted and not yet committed.
    if (file !== '' && existsSync(join(root, file))) cpSync(join(root, file), join(path, file));
  }
}
