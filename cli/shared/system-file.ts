import { existsSync } from 'node:fs';
import type { CommandOutcome } from './outcome.ts';

const paths = ['ts', 'mts', 'js', 'mjs'].map((extension) => `./dtest.system.${extension}`);

/** Finds the system file of the current directory, by the name that `dtest init` gives it. */
export function findSystemFile(): string | undefined {
  return paths.find((path) => existsSync(path));
}

/**
 * Adds a warning to the outcome of a command that used the default system, if there is a system file:
 * its author would take the verdict for that of their own system.
 */
export function warnOfIgnoredSystem(outcome: CommandOutcome, flag: string): CommandOutcome {
  const path = findSystemFile();
  if (path === undefined) return outcome;
  const message = `this result is for dtest's bundled default system, not for ${path}; to test yours, pass ${flag} ${path}`;
  return {
    ...outcome,
    text: `${outcome.text}\nwarning: ${message}`,
    json: { ...(outcome.json as object), ignoredSystem: { path, message } },
  };
}
