/*
 * The only module that walks, moves, removes or replaces files; a lint rule keeps those calls here.
 *
 * A function whose name ends in `Inside` takes a directory that dtest made, and a path relative to it.
 * Nodes, archives and other users can put links into such a directory, so these functions reach
 * nothing through a link. A function with `Named` in its name acts on a path that the user gave, and
 * so on the file to which that path leads. Everything else is created exclusively.
 *
 * A temporary directory comes from `mkdtempDisposable` of Node.js, which removes only what it created.
 */
import {
  type WriteStream,
  chmodSync,
  constants,
  createWriteStream,
  existsSync,
  lstatSync,
  mkdirSync,
  mkdtempDisposableSync,
  openSync,
  readdirSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { copyFile, mkdir, rename, rm, rmdir, truncate, writeFile } from 'node:fs/promises';
import { basename, dirname, isAbsolute, join, relative, resolve, sep } from 'node:path';

export type FileContent = string | Uint8Array;

const temporaryPrefix = '.dtest-draft-';

export function isLink(path: string): boolean {
  return lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() === true;
}

/** Resolves a relative path within a directory. Throws if its text points outside. */
export function resolveInside(directory: string, path: string): string {
  const target = resolve(directory, path);
  const relativePath = relative(directory, target);
  if (
    path.includes('\0') ||
    isAbsolute(path) ||
    relativePath === '' ||
    relativePath.split(sep)[0] === '..'
  ) {
    throw new Error(`expected a path inside ${directory}, got ${JSON.stringify(path)}`);
  }
  return target;
}

/** Finds the first link among the directories between `directory` and `path`. */
export function findLinkAbove(directory: string, path: string): string | undefined {
  const names = relative(directory, resolveInside(directory, path)).split(sep).slice(0, -1);
  return names
    .map((_, at) => join(...names.slice(0, at + 1)))
    .find((each) => isLink(join(directory, each)));
}

/** Like `resolveInside`, but also throws if the way leads through a link. */
function reachInside(directory: string, path: string): string {
  const link = findLinkAbove(directory, path);
  if (link === undefined) return resolveInside(directory, path);
  throw new Error(`expected a directory at ${join(directory, link)}, got a symbolic link`);
}

/**
 * Lists the regular files below a directory, relative to it. A link has no files, even if it is
 * `directory` itself. The option `recursive` of `readdir` would follow links.
 */
export function listFiles(directory: string): string[] {
  if (isLink(resolve(directory))) return [];
  const walk = (below: string): string[] =>
    readdirSync(join(directory, below), { withFileTypes: true }).flatMap((entry) => {
      const path = join(below, entry.name);
      if (entry.isDirectory()) return walk(path);
      return entry.isFile() ? [path] : [];
    });
  return walk('');
}

/** Creates a file. Throws if the name is taken, even by a broken link. */
export function createFile(
  path: string,
  content: FileContent,
  options: { readonly mode?: number; readonly flush?: boolean } = {},
): void {
  writeFileSync(path, content, { ...options, flag: 'wx' });
}

/** Creates a file like `createFile`, and returns the stream that fills it. */
export function createFileStream(path: string): WriteStream {
  return createWriteStream(path, { fd: openSync(path, 'wx') });
}

/** Copies a file to a name that must be free. */
export function createCopy(source: string, path: string): Promise<void> {
  return copyFile(source, path, constants.COPYFILE_EXCL | constants.COPYFILE_FICLONE);
}

/** Removes a file, a link, or a directory with all that it contains. It need not exist. */
export async function removeInside(directory: string, path: string): Promise<void> {
  await rm(reachInside(directory, path), { recursive: true, force: true });
}

export function removeInsideSync(directory: string, path: string): void {
  rmSync(reachInside(directory, path), { recursive: true, force: true });
}

/** Removes a directory that dtest made, with all that it contains. It need not exist. */
export async function removeOwnDirectory(directory: string): Promise<void> {
  const path = resolve(directory);
  try {
    await removeInside(dirname(path), basename(path));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EACCES' || isLink(path)) throw error;
    // An overlay leaves a directory without any permission, and Go's modules are read-only.
    unlockDirectories(path);
    await removeInside(dirname(path), basename(path));
  }
}

function unlockDirectories(directory: string): void {
  try {
    chmodSync(directory, 0o700);
    for (const entry of readdirSync(directory, { withFileTypes: true }))
      if (entry.isDirectory()) unlockDirectories(join(directory, entry.name));
  } catch {
    // The failed removal may still be at work here. The next one reports what is left.
  }
}

/** Removes a directory that dtest made, unless something is in it. */
export async function removeIfEmpty(directory: string): Promise<void> {
  await rmdir(directory).catch(() => undefined);
}

/** Moves a file to a path that must be free, and creates its parents. The file stays if it had to be copied. */
export async function moveFromInside(
  directory: string,
  path: string,
  target: string,
): Promise<void> {
  const source = reachInside(directory, path);
  if (lstatSync(target, { throwIfNoEntry: false }) !== undefined)
    throw new Error(`expected to move ${source} to a free path, but ${target} exists`);
  await mkdir(dirname(target), { recursive: true });
  // The target may be on another file system.
  await rename(source, target).catch(() => createCopy(source, target));
}

/** Writes a file atomically, and creates its parents. A link with that name is replaced. */
export async function replaceInside(
  directory: string,
  path: string,
  content: FileContent,
  options: { readonly mode?: number } = {},
): Promise<void> {
  const target = reachInside(directory, path);
  await mkdir(dirname(target), { recursive: true });
  const draft = join(dirname(target), `${temporaryPrefix}${crypto.randomUUID()}`);
  try {
    await writeFile(draft, content, { ...options, flag: 'wx' });
    await rename(draft, target);
  } catch (error) {
    // A partial file uses space that a nearly full disk may need for the next one.
    await rm(draft, { force: true });
    throw error;
  }
}

/** Writes a file in place, and creates its parents. Unlike `replaceInside`, it needs no space for a second file. */
export function overwriteInside(directory: string, path: string, content: FileContent): void {
  const target = reachInside(directory, path);
  mkdirSync(dirname(target), { recursive: true });
  // Another name of the same file may lie outside the directory.
  const found = lstatSync(target, { throwIfNoEntry: false });
  if (found?.isSymbolicLink() === true || (found?.nlink ?? 1) > 1) rmSync(target);
  writeFileSync(target, content);
}

/** Shortens a regular file. */
export async function truncateInside(
  directory: string,
  path: string,
  lengthBytes: number,
): Promise<void> {
  const target = reachInside(directory, path);
  if (isLink(target)) throw new Error(`expected a file at ${target}, got a symbolic link`);
  await truncate(target, lengthBytes);
}

/** Opens a new file for reading and writing, on the file system of a directory. It vanishes when it is closed. */
export function openUnnamedFile(directory: string): number {
  using draft = createDraftInside(directory);
  return openSync(draft.path, 'wx+', 0o600);
}

/** A private place at which a file is made before it gets its name. Disposing of it removes what is left. */
export interface Draft extends Disposable {
  /** Where to create the file. Nothing is there yet. */
  readonly path: string;
  /** Moves the file to this name in the directory of the draft, atomically, and returns its path. */
  publish(name: string): string;
}

/** Starts a file that a program or a system call makes, and that another process may be making too. */
export function createDraftInside(directory: string): Draft {
  const scratch = mkdtempDisposableSync(join(directory, temporaryPrefix));
  const path = join(scratch.path, 'draft');
  return {
    path,
    publish(name) {
      renameSync(path, reachInside(directory, name));
      return join(directory, name);
    },
    [Symbol.dispose]: () => scratch.remove(),
  };
}

/** Starts the new content of a regular file, which keeps the old one and its mode until `replace` is called. */
export function createDraftOfNamedFile(path: string): Omit<Draft, 'publish'> & { replace(): void } {
  const target = existsSync(path) ? realpathSync(path) : path;
  const found = statSync(target, { throwIfNoEntry: false });
  if (found?.isFile() === false) throw new Error(`${path} is not a regular file`);
  const draft = createDraftInside(dirname(target));
  return {
    ...draft,
    replace() {
      if (found !== undefined) chmodSync(draft.path, found.mode);
      draft.publish(basename(target));
    },
  };
}

/** Writes a file in place, and creates its parents. The path may also name a pipe or a device. */
export async function writeNamedFile(path: string, content: FileContent): Promise<void> {
  await mkdir(dirname(path), { recursive: true });
  await writeFile(path, content);
}

/** Removes a file or a link, but never a directory. It need not exist. */
export function removeNamedFile(path: string): Promise<void> {
  return rm(path, { force: true });
}
