import { existsSync, readFileSync, readdirSync, statSync } from 'node:fs';
import { UsageError } from '../../core/failure.ts';
import { shellQuote } from '../../core/host/shell-quote.ts';
import { type ParsedLine, isSpecified } from './given-options.ts';

/** The names that `dtest init` may give a system file. */
export const systemFileNames: readonly string[] = [
  ...['ts', 'mts', 'js', 'mjs'].map((extension) => `dtest.system.${extension}`),
  '.dtest.system.mjs',
];

/** Finds the system file of the current directory, by the name that `dtest init` gives it. */
export function findSystemFile(): string | undefined {
  return systemFileNames.map((name) => `./${name}`).find((path) => existsSync(path));
}

/** Throws if a command line names a system both as an argument and with a flag. */
export function assertOneSystem(
  argument: string | undefined,
  line: ParsedLine,
  flag: string,
): void {
  if (argument === undefined || !isSpecified(line, flag)) return;
  throw new UsageError(`expected the system as an argument or in --${flag}, got both; remove one`);
}

/** A system of the user's that a command did not test. */
export interface IgnoredSystem {
  readonly path: string;
  readonly message: string;
}

/**
 * Describes the system that a command leaves untested if it uses the default: its author would take
 * the verdict for that of their own system. `flag` is the command's flag for a system.
 */
export function findIgnoredSystem(
  flag: string,
  path = findSystemFile() ?? findSystemByContent(),
): IgnoredSystem | undefined {
  if (path === undefined) return undefined;
  const message = `this tests dtest's bundled Raft, not ${path}; to test that, pass ${flag} ${shellQuote(path)}`;
  return { path, message };
}

/** The search must not delay a command in a directory with many or generated scripts. */
const maxScripts = 200;
const maxScriptBytes = 256 * 1024;

/** Finds a script in the current directory that imports dtest and has a default export, without running it. */
function findSystemByContent(): string | undefined {
  try {
    return readdirSync('.')
      .filter((name) => /\.m?[jt]s$/u.test(name) && !name.startsWith('dtest.config.'))
      .sort()
      .slice(0, maxScripts)
      .map((name) => `./${name}`)
      .find(definesSystem);
  } catch {
    // An unreadable directory or file only costs the warning.
    return undefined;
  }
}

function definesSystem(path: string): boolean {
  const found = statSync(path, { throwIfNoEntry: false });
  if (found?.isFile() !== true || found.size > maxScriptBytes) return false;
  const source = readFileSync(path, 'utf8');
  return /\bfrom\s*['"]dtest['"/]/u.test(source) && /\bexport\s+default\b/u.test(source);
}
