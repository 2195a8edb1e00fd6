import { mkdtempDisposableSync, symlinkSync } from 'node:fs';
import { cp } from 'node:fs/promises';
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

/** Copies without Git, because some tests run in a copy that is not a repository. */
function copyWorkingTree(path: string): Promise<void> {
  const ignored = ['.git', 'node_modules', 'dist', 'store'].map((name) => join(root, name));
  return cp(root, path, {
    recursive: true,
    verbatimSymlinks: true,
    filter: (source) => !ignored.includes(source),
  });
}
