import { existsSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { UsageError } from '../../core/failure.ts';
import { readTextFile } from '../../core/host/text-file.ts';
import { type ParsedLine, isSpecified } from './given-options.ts';

/** The names that `dtest init` may give a system file. */
export const systemFileNames: readonly string[] = [
  ...['ts', 'mts', 'js', 'mjs'].map((extension) => `dtest.system.${extension}`),
  '.dtest.system.mjs',
];

/** Throws if a command line names a system both as an argument and with a flag. */
export function assertOneSystem(
  argument: string | undefined,
  line: ParsedLine,
  flag: string,
): void {
  if (argument === undefined || !isSpecified(line, flag)) return;
  throw new UsageError(`expected the system as an argument or in --${flag}, got both; remove one`);
}

/** The search must not delay a command in a directory with many or generated scripts. */
const maxScripts = 200;
const maxScriptBytes = 256 * 1024;

/** Lists the file of a directory that has the name which `dtest init` gives, or else all that define a system. */
export function listSystemFiles(directory: string): readonly string[] {
  const named = systemFileNames.map((name) => join(directory, name)).find(existsSync);
  if (named !== undefined) return [named];
  return readdirSync(directory)
    .filter((name) => /\.m?[jt]s$/u.test(name) && !name.startsWith('dtest.config.'))
    .sort()
    .slice(0, maxScripts)
    .map((name) => join(directory, name))
    .filter(definesSystem);
}

/** Reads a script without running it. A model or a schedule imports dtest too, but defines no system. */
function definesSystem(path: string): boolean {
  const found = statSync(path, { throwIfNoEntry: false });
  if (found?.isFile() !== true || found.size > maxScriptBytes) return false;
  const source = readTextFile(path);
  return [
    /\bfrom\s*['"]dtest['"/]/u,
    /\bexport\s+default\b/u,
    /\bdefine(?:System|Node|Protocol)\b/u,
  ].every((pattern) => pattern.test(source));
}
