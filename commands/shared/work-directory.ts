import { dirname } from 'node:path';
import type { WorldName } from '../../core/cluster/cluster.ts';
import { worldTraits } from '../../core/cluster/world-traits.ts';
import { toRunDirectory } from '../../results/run-directory.ts';
import { createWorkDirectory } from '../../worlds/local/work-directory.ts';
import { removeOwnDirectory } from '../../core/host/files.ts';

/** Disposing of it removes the directory. */
export interface WorkDirectory extends AsyncDisposable {
  /** Empty if the world needs none. */
  readonly path: string;
}

/** Creates the work directory for the result in `<store>/<name>/<timestamp>/`. */
export async function openWorkDirectory(result: string, world: WorldName): Promise<WorkDirectory> {
  if (!worldTraits[world].usesWorkDirectory)
    return { path: '', [Symbol.asyncDispose]: () => Promise.resolve() };
  const { name, timestamp } = toRunDirectory(result);
  const path = await createWorkDirectory(dirname(dirname(result)), `${name}-${timestamp}`);
  return { path, [Symbol.asyncDispose]: () => removeOwnDirectory(path) };
}
