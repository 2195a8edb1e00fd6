// Finds the lines of a project's sources that a stack trace names.
import { existsSync, readFileSync, statSync } from 'node:fs';
import { dirname, isAbsolute, join, normalize, relative } from 'node:path';
import type { SourceLine } from '../system/system.ts';
import { containsPath } from './contains-path.ts';

const maxTextLength = 160;
/** The file of a Go dependency has the version of its module in its path, or is vendored. */
const ofDependency = /@v\d|(?:^|\/)vendor\//;

/**
 * Creates a function that takes a location such as `/app/db/log.c:12`. It reads only within the repositories
 * of these directories, because a program may print any path.
 */
export function createSourceReader(
  directories: readonly string[],
): (location: string) => SourceLine | undefined {
  // A running program keeps the sources that it was built from, so each file is read only once.
  const files = new Map<string, { path: string; lines: string[] } | undefined>();
  return (location) => {
    const [, given, number] = /^(.+):(\d+)$/.exec(location) ?? [];
    if (given === undefined || ofDependency.test(given)) return undefined;
    if (!files.has(given)) files.set(given, readSource(normalize(given), directories));
    const { path, lines } = files.get(given) ?? {};
    const text = lines?.[Number(number) - 1]?.replaceAll(/\s+/g, ' ').trim();
    if (text === undefined) return undefined;
    return { location: `${String(path)}:${String(number)}`, text: text.slice(0, maxTextLength) };
  };
}

function readSource(
  given: string,
  directories: readonly string[],
): { path: string; lines: string[] } | undefined {
  const all = directories.flatMap(listRoots);
  // The files of a Go program are named from the root of their module.
  const roots = [...all.filter((each) => existsSync(join(each, 'go.mod'))), ...all];
  // A path may begin with the name of a Go module, or with the directory in which an image was built.
  const parts = given.split('/').filter((part) => part !== '' && part !== '..');
  const candidates =
    isAbsolute(given) && existsSync(given)
      ? [given]
      : parts.flatMap((_, at) => roots.map((root) => join(root, ...parts.slice(at))));
  try {
    for (const file of candidates) {
      const root = roots.find((each) => containsPath(each, file));
      if (root !== undefined && existsSync(file) && statSync(file).isFile())
        return { path: relative(root, file), lines: readFileSync(file, 'utf8').split('\n') };
    }
  } catch {
    // A report counts without its source too.
  }
  return undefined;
}

/** Lists a directory and its parents, up to the root of its repository or else of its Go module. */
function listRoots(directory: string): string[] {
  const all = [directory];
  for (let at = directory; at !== dirname(at); at = dirname(at)) all.push(dirname(at));
  const findMark = (name: string): number => all.findIndex((each) => existsSync(join(each, name)));
  return all.slice(0, 1 + Math.max(0, findMark('.git'), findMark('go.mod')));
}
