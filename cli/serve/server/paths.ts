import { lstat, realpath } from 'node:fs/promises';
import { join, relative, sep } from 'node:path';
import { resolveInside } from '../../../core/host/files.ts';

/** The two directory names of a saved result: `register-raft` and `2026-01-31T12-00-00.000`. */
export interface EntryId {
  readonly name: string;
  readonly timestamp: string;
}

/** One segment of a path that is not hidden. No other name is ever looked up on disk. */
const namePattern = /^[^./\\\0][^/\\\0]*$/u;

/**
 * Validates the two directory names that identify a saved result. Returns null if either is
 * invalid.
 */
export function entryId(name: string | undefined, timestamp: string | undefined): EntryId | null {
  if (name === undefined || timestamp === undefined) return null;
  if (!namePattern.test(name) || !namePattern.test(timestamp)) return null;
  return { name, timestamp };
}

/** Parses an id such as `register-raft/2026-01-31T12-00-00.000`. */
export function parseEntryId(text: string): EntryId | null {
  const parts = text.split('/');
  return parts.length === 2 ? entryId(parts[0], parts[1]) : null;
}

/** Formats the ID of a saved result as `name/timestamp`. */
export function formatEntryId({ name, timestamp }: EntryId): string {
  return `${name}/${timestamp}`;
}

/** Returns the address of a result's page, or of something below it. */
export function formatEntryUrl({ name, timestamp }: EntryId, below = ''): string {
  const segments = ['run', name, timestamp, ...(below === '' ? [] : below.split('/'))];
  return `/${segments.map((each) => encodeURIComponent(each.toWellFormed())).join('/')}`;
}

/**
 * Resolves an entry's directory. Returns `null` if it is missing, a symbolic link or outside the
 * results directory.
 */
export async function resolveEntryDirectory(
  store: string,
  { name, timestamp }: EntryId,
): Promise<string | null> {
  const path = join(store, name, timestamp);
  const found = await lstat(path).catch(() => null);
  if (found?.isDirectory() !== true) return null;
  return (await isWithin(path, store)) ? path : null;
}

/**
 * Resolves a file in an entry's directory. Returns `null` unless it is a regular file inside that
 * directory.
 */
export async function resolveEntryFile(directory: string, path: string): Promise<string | null> {
  const target = pathIn(directory, path);
  if (target === null) return null;
  const found = await lstat(target).catch(() => null);
  if (found?.isFile() !== true) return null;
  return (await isWithin(target, directory)) ? target : null;
}

function pathIn(directory: string, path: string): string | null {
  try {
    return resolveInside(directory, path);
  } catch {
    return null;
  }
}

/** Returns whether `path` is inside the directory after resolving all symbolic links. */
async function isWithin(path: string, directory: string): Promise<boolean> {
  try {
    const relativePath = relative(await realpath(directory), await realpath(path));
    return relativePath !== '' && relativePath.split(sep)[0] !== '..';
  } catch {
    return false;
  }
}
