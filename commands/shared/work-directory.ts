import { randomBytes } from 'node:crypto';
import { resolve } from 'node:path';
import type { WorldName } from '../../core/cluster/cluster.ts';
import { worldTraits } from '../../core/cluster/world-traits.ts';
import type { System } from '../../core/system/system.ts';
import { toRunDirectory } from '../../results/run-directory.ts';
import { findTemporaryRoot } from '../../worlds/local/temporary-root.ts';
import { createWorkDirectory } from '../../worlds/local/work-directory.ts';
import { removeOwnDirectory } from '../../core/host/files.ts';

/** Disposing of it removes the directory. */
export interface WorkDirectory extends AsyncDisposable {
  /** Empty if the world needs none. */
  readonly path: string;
}

/** Creates the work directory for the result in `<store>/<name>/<timestamp>/`, beside the store. */
export function openWorkDirectory(result: string, world: WorldName): Promise<WorkDirectory> {
  const { name, timestamp } = toRunDirectory(result);
  return open(resolve(result, '../../..'), `${name}-${timestamp}`, world);
}

/**
 * Creates the work directory of a cluster that has no result. It is in the system's project, as that of a
 * run usually is, so that the nodes can rename the same files.
 */
export function openTemporaryWorkDirectory(
  label: string,
  { launch }: System,
  world: WorldName,
): Promise<WorkDirectory> {
  const parent = launch.cwd ?? findTemporaryRoot();
  return open(parent, `${label}-${randomBytes(3).toString('hex')}`, world);
}

async function open(parent: string, label: string, world: WorldName): Promise<WorkDirectory> {
  if (!worldTraits[world].usesWorkDirectory)
    return { path: '', [Symbol.asyncDispose]: () => Promise.resolve() };
  const path = await createWorkDirectory(parent, label);
  return { path, [Symbol.asyncDispose]: () => removeOwnDirectory(path) };
}
