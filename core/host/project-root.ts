import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** The root of the repository that contains a directory, or else of the nearest package. */
export function findProjectRoot(start: string): string | undefined {
  const ancestors = listAncestors(start);
  const findWith = (marker: string): string | undefined =>
    ancestors.find((directory) => existsSync(join(directory, marker)));
  return findWith('.git') ?? findWith('package.json');
}

/** A directory and its ancestors, nearest first. */
export function listAncestors(start: string): readonly string[] {
  return dirname(start) === start ? [start] : [start, ...listAncestors(dirname(start))];
}
