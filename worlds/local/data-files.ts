import { stat } from 'node:fs/promises';
import { join, matchesGlob } from 'node:path';
import type { NodeConfig, System } from '../../core/system/system.ts';
import type { WorldOptions } from '../../core/cluster/world.ts';
import { moveFromInside } from '../../core/host/files.ts';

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

/** Files that move from one directory to another, by their relative paths. */
export interface FileMove {
  readonly from: string;
  readonly paths: readonly string[];
  readonly to: string;
}

/** Moves files out of a node's directories. Rejects if they exceed `maxBytes` in all. */
export async function moveFiles(moves: readonly FileMove[], maxBytes: number): Promise<void> {
  let bytes = 0;
  for (const { from, paths } of moves)
    for (const path of paths) bytes += (await stat(join(from, path))).size;
  if (bytes > maxBytes) throw new Error(`it is larger than ${maxBytes / 1e6} MB`);
  for (const { from, paths, to } of moves)
    for (const path of paths) await moveFromInside(from, path, join(to, path));
}
