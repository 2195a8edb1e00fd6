import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { getHomeDirectory } from '../core/platform.ts';

export type Environment = Readonly<Record<string, string | undefined>>;

/** Returns the directory in which the `docker` command keeps its contexts and logins. */
export function findConfigDirectory(
  environment: Environment = process.env,
  home: string = getHomeDirectory(),
): string {
  const named = environment.DOCKER_CONFIG;
  return named === undefined || named === '' ? join(home, '.docker') : named;
}

/** Reads a JSON file. Returns undefined if it is missing or malformed. */
export function readJson(path: string): unknown {
  try {
    return JSON.parse(readFileSync(path, 'utf8'));
  } catch {
    return undefined;
  }
}

/** Returns the value at a path of keys in parsed JSON, or undefined. */
export function getField(value: unknown, ...path: readonly string[]): unknown {
  let found = value;
  for (const key of path) {
    if (typeof found !== 'object' || found === null) return undefined;
    found = (found as Readonly<Record<string, unknown>>)[key];
  }
  return found;
}

/** Like `getField`, but returns only strings that are not empty. */
export function getText(value: unknown, ...path: readonly string[]): string | undefined {
  const found = getField(value, ...path);
  return typeof found === 'string' && found !== '' ? found : undefined;
}
