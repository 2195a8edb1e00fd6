import { copyFile, mkdir, readdir, rename, stat } from 'node:fs/promises';
import { dirname, join, matchesGlob, relative } from 'node:path';
import type { NodeConfig, System } from '../../core/system/system.ts';
import type { WorldOptions } from '../../core/cluster/world.ts';

const bookkeeping = /(?:^|[/.])(?:pid|lock)$/i;

/**
 * Returns whether any of these paths, relative to a node's data directory, may hold the node's
 * data. Declared logs, files that dtest generates, PID files and lock files do not count.
 */
export function includesData(
  paths: readonly string[],
  {
    system: { launch },
    settings,
  }: Pick<WorldOptions, 'settings'> & { readonly system: Pick<System, 'launch'> },
  place: NodeConfig,
): boolean {
  const { logs = [] } = launch;
  const generated = Object.keys(launch.files?.(place, settings) ?? {});
  return paths.some(
    (path) =>
      !bookkeeping.test(path) &&
      !generated.includes(path) &&
      !logs.some((pattern) => matchesGlob(path, pattern)),
  );
}

/** Lists the regular files under a directory, relative to it. */
export async function listFiles(directory: string): Promise<readonly string[]> {
  const entries = await readdir(directory, { recursive: true, withFileTypes: true });
  return entries
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => relative(directory, join(parentPath, name)));
}

/** Moves files, given by their source and target paths. Rejects if they exceed `maxBytes` in all. */
export async function moveFiles(
  files: readonly (readonly [source: string, target: string])[],
  maxBytes: number,
): Promise<void> {
  let bytes = 0;
  for (const [source] of files) bytes += (await stat(source)).size;
  if (bytes > maxBytes) throw new Error(`it is larger than ${maxBytes / 1e6} MB`);
  for (const [source, target] of files) {
    await mkdir(dirname(target), { recursive: true });
    // The target may be on another file system.
    await rename(source, target).catch(() => copyFile(source, target));
  }
}
