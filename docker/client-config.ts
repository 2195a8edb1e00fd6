import { join } from 'node:path';
import { getHomeDirectory } from '../core/host/platform.ts';
import { readTextFile } from '../core/host/text-file.ts';

export type Environment = Readonly<Record<string, string | undefined>>;

/** Returns the directory in which the `docker` command keeps its contexts and logins. */
export function findConfigDirectory(
  environment: Environment = process.env,
  home: string = getHomeDirectory(),
): string {
  const named = environment.DOCKER_CONFIG;
  return named === undefined || named === '' ? join(home, '.docker') : named;
}

/**
 * Returns the build arguments that the `docker` command derives from `proxies` in its configuration
 * (https://docs.docker.com/engine/cli/proxy/). `host` is the daemon, if it is not the default one.
 */
export function readProxyArguments(
  host = 'unix:///var/run/docker.sock',
  directory: string = findConfigDirectory(),
): Readonly<Record<string, string>> {
  const all = getField(readJson(join(directory, 'config.json')), 'proxies');
  const proxies = getField(all, host) ?? getField(all, 'default');
  const entries = ['http', 'https', 'ftp', 'all', 'no'].flatMap((kind) => {
    const value = getText(proxies, `${kind}Proxy`);
    const names = [`${kind}_proxy`, `${kind.toUpperCase()}_PROXY`];
    return value === undefined ? [] : names.map((name) => [name, value] as const);
  });
  return Object.fromEntries(entries);
}

/** Reads a JSON file. Returns undefined if it is missing or malformed. */
export function readJson(path: string): unknown {
  try {
    return JSON.parse(readTextFile(path));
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
