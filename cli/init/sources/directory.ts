/* Finds the directory in which a documented command runs. */
import { existsSync, statSync } from 'node:fs';
import { isAbsolute, join, relative } from 'node:path';
import type { StartCommand } from './settings.ts';

/** The file that a tool needs in its working directory. */
const manifests: Readonly<Record<string, string>> = {
  npm: 'package.json',
  npx: 'package.json',
  yarn: 'package.json',
  pnpm: 'package.json',
  cargo: 'Cargo.toml',
  go: 'go.mod',
};

/** `cmd/server` */
const pathLike = /\w[./]|[./]\w/;

/**
 * Returns the working directory of a command, relative to the project. A README rarely says when
 * the reader is back at the root, so the files that the command names decide between the
 * directories that it has entered. Without such a file, only a `cd` in the same code block counts.
 */
export function findDirectory(root: string, { program, changes }: StartCommand): string {
  const visited = ['.'];
  let inBlock = '.';
  for (const { target, isInBlock } of changes) {
    const entered = enterDirectory(root, visited.at(-1) ?? '.', target);
    if (entered === undefined) continue;
    visited.push(entered);
    if (isInBlock) inBlock = entered;
  }
  const needed = listNeededPaths(program);
  const hasFiles = (directory: string): boolean =>
    needed.some((path) => existsSync(join(root, directory, path)));
  return [inBlock, '.', ...visited.toReversed()].find(hasFiles) ?? inBlock;
}

/** `cd` may also start from the root, or from the directory into which the project was cloned. */
function enterDirectory(directory: string, current: string, target: string): string | undefined {
  const paths = isAbsolute(target)
    ? [join(relative(directory, target))]
    : [join(current, target), join(target), join(...target.split('/').slice(1))];
  return paths
    .map((path) => join(path, '.'))
    .find(
      (path) =>
        !path.startsWith('..') &&
        statSync(join(directory, path), { throwIfNoEntry: false })?.isDirectory() === true,
    );
}

function listNeededPaths(program: readonly string[]): readonly string[] {
  const paths = program.flatMap((word, at) => {
    if (program[at - 1] !== '-m') return pathLike.test(word) ? [word] : [];
    const path = word.replaceAll('.', '/');
    return [path, `${path}.py`];
  });
  return paths.length > 0 ? paths : [manifests[program[0] ?? ''] ?? []].flat();
}
