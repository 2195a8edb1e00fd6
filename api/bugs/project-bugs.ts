// Where a project keeps its bugs, and which of them apply to a run.
import { hash } from 'node:crypto';
import { existsSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { tryParseExactJson } from '../../core/exact-json.ts';
import { isObject } from '../../core/json.ts';
import type { Settings } from '../../core/options/settings.ts';
import { maskSecrets } from '../../core/secrets/mask.ts';
import type { System } from '../../core/system/system.ts';
import {
  type Bug,
  findIncluding,
  formatIdentity,
  isSameBug,
} from '../../diagnosis/bugs/identity.ts';
import { isFile } from '../../results/kinds.ts';
import { type BugFile, readBugFile } from './bug-file.ts';

const bugDirectory = 'dtest-bugs';

/**
 * What is under test. A bug that is known with one setting says nothing about another: a store that
 * loses writes with `sync=off` must not be allowed to do so with `sync=on`.
 */
export interface BugScope {
  readonly system: System;
  /** See `listChangedSettings`. */
  readonly settings: Settings;
}

/** Far larger than any bug file, and smaller than most histories. */
const maxSniffedBytes = 100_000;

/** Whether an argument names a bug file, and not a history. One in a directory of bugs may be damaged. */
export function isBugFile(path: string): boolean {
  if (!isFile(path)) return false;
  if (basename(dirname(resolve(path))) === bugDirectory) return true;
  if (statSync(path).size > maxSniffedBytes) return false;
  const content = tryParseExactJson(readFileSync(path, 'utf8').replace(/^\uFEFF/u, ''));
  return isObject(content) && 'identity' in content && 'plan' in content;
}

/** Reads the remembered bugs of a scope. Throws `UsageError` if any file of their directory is invalid. */
export async function readProjectBugs(scope: BugScope): Promise<readonly BugFile[]> {
  return (await readSystemBugs(scope.system)).filter((bug) => hasSettingsOf(bug, scope));
}

export function hasSettingsOf(bug: BugFile, { settings }: BugScope): boolean {
  return isDeepStrictEqual(bug.settings, { ...settings });
}

/** Like `readProjectBugs`, but with any settings. */
export async function readSystemBugs(system: System): Promise<readonly BugFile[]> {
  const directory = getBugDirectory(system);
  const names = existsSync(directory) ? await readdir(directory) : [];
  const paths = names.filter((name) => /^[^.].*\.json$/iu.test(name)).sort();
  const bugs = await Promise.all(paths.map((name) => readBugFile(join(directory, name))));
  return bugs.filter((bug) => bug.system === nameSystem(system));
}

/**
 * Returns the file of a bug. If a merge has left two with its identity, the stricter one counts. A vague
 * failure that fits several files is taken for a known bug, because that one is certain to be there.
 */
export function findRemembered(files: readonly BugFile[], bug: Bug): BugFile | undefined {
  const same = files.filter((file) => isSameBug(file, bug));
  const known = files.filter(({ status }) => status === 'known');
  return (
    same.find(({ status }) => status === 'fixed') ??
    same[0] ??
    findIncluding(known, bug) ??
    findIncluding(files, bug)
  );
}

export function isKnown(files: readonly BugFile[], bug: Bug): boolean {
  return findRemembered(files, bug)?.status === 'known';
}

/** Names a system as a bug file does, without a path that is specific to one checkout. */
export function nameSystem({ file, name }: System): string {
  return file === undefined ? maskSecrets(name) : `./${basename(file.path)}`;
}

/** Returns a string that is equal exactly for equal scopes. */
export function formatScope({ system, settings }: BugScope): string {
  const entries = Object.entries(settings).sort(([one], [other]) => (one < other ? -1 : 1));
  return JSON.stringify([getBugDirectory(system), nameSystem(system), entries]);
}

/** Returns a string that is equal exactly for one bug of one scope. */
export function formatScopedIdentity(scope: BugScope, { identity }: Bug): string {
  return `${formatScope(scope)} ${formatIdentity(identity)}`;
}

/** The end of a title names the file or the function, so most titles should fit. */
const maxTitleLength = 90;

/** Returns the path for a new bug file. Two people who remember the same bug get the same suffix. */
export function chooseBugPath(scope: BugScope, bug: Bug): string {
  const words = bug.title.toLowerCase().match(/[a-z\d]+/gu) ?? [];
  const title = words.join('-').slice(0, maxTitleLength).replace(/-$/u, '');
  const named = [nameSystem(scope.system), scope.settings, formatIdentity(bug.identity)];
  const suffix = hash('sha256', JSON.stringify(named)).slice(0, 6);
  return join(getBugDirectory(scope.system), `${title || 'bug'}-${suffix}.json`);
}

/** It lies beside the system file, or in the working directory if the system has none. */
function getBugDirectory({ file }: System): string {
  const parent = realpathSync(file === undefined ? '.' : dirname(file.path));
  return relative('.', join(parent, bugDirectory));
}
