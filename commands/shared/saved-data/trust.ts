import { realpathSync } from 'node:fs';
import { basename, dirname, relative, resolve, sep } from 'node:path';
import { containsPath } from '../../../core/host/contains-path.ts';
import { readTextFile } from '../../../core/host/text-file.ts';
import type { Plan } from '../../../core/run/run.ts';
import { type Settings, defaultOf } from '../../../core/options/settings.ts';
import type { System } from '../../../core/system/system.ts';
import { mask } from '../../../core/secrets/mask.ts';
import { isFile } from '../../../results/kinds.ts';
import { isMarkedAsLocal } from '../../../results/local-mark.ts';
import { UsageError } from '../../../core/failure.ts';
import { isPath } from '../../../plan/registry/find-system.ts';
import { shellQuote } from '../../../core/host/shell-quote.ts';
import { findProjectRoot } from '../../../core/host/project-root.ts';
import { getCurrentProject, isTracked, listMatchingFiles } from './project.ts';
import { validateGeography } from '../../../plan/geography.ts';

// Saved results of every kind, and the batches of a queue, are data. This file is the only
// place that decides when such data may select code or reach a command line. SECURITY.md states the
// same rule.

/** Where saved data came from. */
export interface Origin {
  /** The real paths of the directories that hold it. None for a queue. */
  readonly directories: readonly string[];
  /** dtest wrote it here and it has not changed since, so it says only what the user asked for. */
  readonly isLocal: boolean;
}

/** The origin of a queue's batches, and of a history file. */
export const queueOrigin: Origin = { directories: [], isLocal: false };

/** The origin of a history that names its own test. What arrived with it may lie around it. */
export function getFileOrigin(path: string): Origin {
  return { directories: [realpathSync(path)], isLocal: false };
}

/** Determines the origin of saved directories, whose plans are in `file`. */
export function findOrigin(directories: readonly string[], file: string): Origin {
  return {
    directories: directories.map((directory) => realpathSync(directory)),
    isLocal: directories.every((directory) => isMarkedAsLocal(directory, file)),
  };
}

/** Returns a saved value of `--system` in a form that may be loaded, or throws `UsageError`. */
export function admitSystem(saved: string, origin: Origin): string {
  if (saved.startsWith('maelstrom:')) {
    if (origin.isLocal) return saved;
    throw new UsageError(
      `the saved system is a command, and dtest runs no command that it finds in saved data; if you trust it, add --system ${shellQuote(saved)}`,
    );
  }
  return isPath(saved) ? admitSystemFile(saved, origin) : saved;
}

/**
 * Returns the absolute path of a saved system file if it may be loaded, or throws `UsageError`.
 * `base` is the directory to which the path was relative when it was saved.
 */
export function admitSystemFile(saved: string, origin: Origin, base = process.cwd()): string {
  if (origin.isLocal && isFile(resolve(base, saved))) return resolve(base, saved);
  const file = findOwnFile(saved, origin);
  if (file !== undefined && hasDefaultExport(file)) return file;
  const found =
    listMatchingFiles(saved, getCurrentProject()).length === 0
      ? 'found none; run dtest in the project that has it, or'
      : 'found only a file that is not known to be a system file of your own, and dtest runs no code that may have arrived with saved data; if you trust it,';
  throw new UsageError(
    `expected the system file ${JSON.stringify(saved)} in this project, ${found} name the file with --system`,
  );
}

/**
 * Like `admitSystem`, for the system of a bug file in `directory`, whose system file lies beside that
 * directory. The working directory is the user's own, since dtest also runs its `dtest.config.ts`.
 */
export function admitSystemOfBug(saved: string, directory: string): string {
  const origin = { directories: [realpathSync(directory)], isLocal: false };
  if (saved.startsWith('maelstrom:') || !isPath(saved)) return admitSystem(saved, origin);
  const file = resolve(directory, '..', basename(saved));
  const isOwn = isFile(file) && dirname(realpathSync(file)) === realpathSync('.');
  if (isOwn && hasDefaultExport(file)) return file;
  return admitSystemFile(relative(getCurrentProject(), file), origin);
}

/**
 * Finds the file of the user's project that a saved path means. The result has no symbolic link,
 * because a system runs its commands in the directory of the path that was loaded.
 */
export function findOwnFile(saved: string, { directories }: Origin): string | undefined {
  const project = getCurrentProject();
  if (directories.some((directory) => containsPath(directory, project))) return undefined;
  return listMatchingFiles(saved, project).find(
    (file) =>
      containsPath(project, file) &&
      (isTracked(file, project) ?? isApartFromDownloads(file, project, directories)),
  );
}

/** The depth of a saved directory in a project: `store/NAME/TIMESTAMP`. */
const savedDepth = 3;

/**
 * Without Git, only a file's place tells whether it arrived with saved data. The whole top-level
 * directory that holds the data counts as the download, and so does a project that is itself the
 * results directory.
 */
function isApartFromDownloads(file: string, project: string, saved: readonly string[]): boolean {
  const toSegments = (path: string): readonly string[] => relative(project, path).split(sep);
  const segments = toSegments(file);
  if (findProjectRoot(dirname(file)) === undefined || segments.includes('node_modules'))
    return false;
  return saved
    .filter((directory) => containsPath(project, directory))
    .map(toSegments)
    .every((download) => download.length >= savedDepth && download[0] !== segments[0]);
}

/** Importing a file runs it, so saved data must not select just any script of the project. */
function hasDefaultExport(file: string): boolean {
  return /^export default\b/m.test(readTextFile(file));
}

export interface ValueTrust {
  readonly origin: Origin;
  readonly trustValues: boolean;
  /** The values of `--set`. */
  readonly set?: readonly string[] | undefined;
}

/**
 * Throws `UsageError` if a plan from elsewhere has a value that could select a program, or inject a
 * command into the command lines, queries and configuration files that a system builds from it.
 * Every plan must pass this before it starts a run, which is then local.
 */
export function assertValuesTrusted(plan: Plan, system: System, trust: ValueTrust): void {
  if (plan.geography !== undefined) validateGeography(plan.geography);
  if (!acceptsAnyValue(trust)) rejectValues(listUntrustedValues(plan, system, trust.set ?? []));
}

/** Like `assertValuesTrusted`, for an exploration. Its pins are only compared with statements. */
export function assertSettingsTrusted(settings: Settings, system: System, trust: ValueTrust): void {
  if (!acceptsAnyValue(trust))
    rejectValues(listUntrustedSettings(settings, system, trust.set ?? []));
}

function acceptsAnyValue({ origin, trustValues }: ValueTrust): boolean {
  return origin.isLocal || trustValues;
}

function rejectValues(values: readonly string[]): void {
  if (values.length === 0) return;
  const rest = values.length > maxShown ? ` and ${values.length - maxShown} more` : '';
  throw new UsageError(
    `the saved data has free-form values that may reach a command line: ${values.slice(0, maxShown).join(', ')}${rest}; if you trust them, add --trust-values`,
  );
}

const maxShown = 20;

/** These fields are looked up or validated, or are only read by checkers. All others are checked, also future ones. */
const exemptFields: ReadonlySet<string> = new Set([
  'geography',
  'system',
  'systemFile',
  'workload',
  'nemesis',
  'nemesisFile',
  'nemesisSchedule',
  'checkerOptions',
  'thresholds',
  'expectedExits',
  'logViolations',
  'watchedLines',
] satisfies (keyof Plan)[]);

function listUntrustedValues(
  plan: Plan,
  system: System,
  set: readonly string[],
): readonly string[] {
  const { settings, upgrade, faults, ...rest } = plan;
  const others = {
    ...Object.fromEntries(Object.entries(rest).filter(([field]) => !exemptFields.has(field))),
    upgrade: { ...upgrade, settings: null, image: null },
    // A summary is only printed.
    faults: faults.map((each) => ({ ...each, fault: { ...each.fault, summary: '' } })),
  };
  return [
    ...listUntrustedSettings(settings, system, set),
    ...listUntrustedSettings(upgrade?.settings ?? {}, system, set),
    ...(upgrade?.image === undefined ? [] : [`image=${JSON.stringify(upgrade.image)}`]),
    ...new Set([...iterateStrings(others)].filter((text) => !isPlain(text)).map(quote)),
  ];
}

/** A text setting may name a program or an image, however plain the name is. */
function listUntrustedSettings(
  settings: Settings,
  system: System,
  set: readonly string[],
): readonly string[] {
  const isTrusted = (name: string, value: unknown): boolean => {
    const spec = system.settings.find((each) => each.name === name);
    if (spec === undefined || typeof value !== 'string') return false;
    // The mask never reaches a node, and what replaces it is the user's own.
    if (value === mask || set.includes(`${name}=${value}`)) return true;
    if (spec.form === 'TEXT') return value === defaultOf(spec, settings);
    const isStrict = spec.parse(anyText) === undefined;
    return spec.parse(value) !== undefined && (isStrict || isPlain(value));
  };
  return Object.entries(settings).flatMap(([name, value]) =>
    isTrusted(name, value) ? [] : `${name}=${quote(value)}`,
  );
}

/** Only a setting that is not limited to numbers or to a list of values accepts this. */
const anyText = '$(any) text';

/** Whether text is only words that mean nothing to a shell, and are neither options nor paths. */
function isPlain(text: string): boolean {
  return text.split(' ').every((word) => /^(?:\w[\w.,:=@+-]*)?$/.test(word));
}

/** Yields every string of a JSON value, including the names of its fields. */
function* iterateStrings(value: unknown): Generator<string> {
  if (typeof value === 'string') yield value;
  if (typeof value !== 'object' || value === null) return;
  for (const [name, each] of Object.entries(value)) {
    yield name;
    yield* iterateStrings(each);
  }
}

function quote(value: unknown): string {
  return JSON.stringify(value);
}
