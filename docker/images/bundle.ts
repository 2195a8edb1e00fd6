import { existsSync, readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { ContextFile } from './tags.ts';

/** What a node needs. The build fails if a node's program imports anything else. */
interface ImageContents {
  /** Directories of this package. */
  readonly directories: readonly string[];
  readonly packages: readonly string[];
}

const contentsFile = 'docker/images/bundled/contents.json';
/** Directories to skip: test helpers, and packages, which are collected by name. */
const skipped = new Set(['testing', 'node_modules']);

/**
 * Lists the files of the bundled image: this package's code as it is (TypeScript in a checkout,
 * JavaScript when installed), and the packages that it imports.
 */
export function bundledFiles(packageRoot: string): ContextFile[] {
  const { directories, packages } = JSON.parse(
    readFileSync(join(packageRoot, contentsFile), 'utf8'),
  ) as ImageContents;
  const own = directories
    .flatMap((directory) => listFiles(packageRoot, directory).filter((path) => isProgram(path)))
    .map((path) => contextFile(packageRoot, path, path));
  const manifest = JSON.stringify({ name: 'dtest-host', private: true, type: 'module' });
  return [
    ...own,
    { path: 'package.json', content: Buffer.from(manifest) },
    ...collectPackages(packageRoot, packages),
  ];
}

/** Collects the packages and their transitive dependencies in a flat `node_modules/`. */
function collectPackages(packageRoot: string, names: readonly string[]): ContextFile[] {
  const files: ContextFile[] = [];
  const seen = new Set<string>();
  const waiting = names.map((name) => ({ name, from: packageRoot }));
  for (let next = waiting.pop(); next !== undefined; next = waiting.pop()) {
    if (seen.has(next.name)) continue;
    seen.add(next.name);
    const directory = findPackageDirectory(next.name, next.from);
    for (const path of listFiles(directory, '.')) {
      if (isNeeded(path))
        files.push(contextFile(directory, path, `node_modules/${next.name}/${path}`));
    }
    const manifest = JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8')) as {
      readonly dependencies?: Readonly<Record<string, string>>;
    };
    for (const name of Object.keys(manifest.dependencies ?? {}))
      waiting.push({ name, from: directory });
  }
  return files;
}

/** Resolves a package as Node.js does: in `node_modules` of this directory and of each ancestor. */
function findPackageDirectory(name: string, from: string): string {
  for (let directory = from; ; directory = join(directory, '..')) {
    const candidate = join(directory, 'node_modules', name);
    if (existsSync(join(candidate, 'package.json'))) return candidate;
    if (directory === join(directory, '..')) break;
  }
  throw new Error(
    `The bundled image needs the package ${name}: expected it in a node_modules directory at or above ` +
      `${from}, found none. Run npm install.`,
  );
}

function isProgram(path: string): boolean {
  return /\.[jt]s$/.test(path) && !/\.(?:test|bench|d)\.[jt]s$/.test(path);
}

function isNeeded(path: string): boolean {
  return !/\.(?:map|md|d\.ts|d\.cts|d\.mts)$/.test(path);
}

function listFiles(root: string, directory: string): string[] {
  return readdirSync(join(root, directory), { withFileTypes: true }).flatMap((entry) => {
    const path = directory === '.' ? entry.name : `${directory}/${entry.name}`;
    if (entry.isDirectory()) return skipped.has(entry.name) ? [] : listFiles(root, path);
    return entry.isFile() ? [path] : [];
  });
}

function contextFile(root: string, path: string, as: string): ContextFile {
  return { path: as, content: readFileSync(join(root, path)) };
}
