import { chmod, mkdir, symlink } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import type { NodeId } from '../../core/cluster/node-id.ts';
import type { WorldOptions } from '../../core/cluster/world.ts';
import { dataDirOf } from './node-config.ts';
import { createMarkedDirectory } from './run-mark.ts';
import { findTemporaryRoot } from './temporary-root.ts';
import { createWorkingCopy, getWorkingCopy } from './working-copy.ts';

/** Lists the paths that `createNodeDirectories` creates. */
export function listNodeDirectories(options: WorldOptions, mark: string): readonly string[] {
  return options.nodes
    .flatMap((id) => [join(options.workDir, id), findTemporaryPath(id, options, mark)])
    .filter((path) => path !== undefined);
}

/** Creates each node's directory in the work directory. That of a database role is a link. */
export async function createNodeDirectories(options: WorldOptions, mark: string): Promise<void> {
  const { copiesDirectory, cwd: source = '.' } = options.system.launch;
  for (const id of options.nodes) {
    const directory = join(options.workDir, id);
    const temporary = findTemporaryPath(id, options, mark);
    await createMarkedDirectory(temporary ?? directory, mark);
    if (temporary !== undefined) {
      await chmod(temporary, 0o700);
      await symlink(temporary, directory);
    }
    await mkdir(dataDirOf(directory));
    if (copiesDirectory === true) await createWorkingCopy(source, getWorkingCopy(directory));
  }
}

/** Returns the working directory of a node's processes. */
export function getStartDirectory(
  id: NodeId,
  { system: { launch }, workDir }: WorldOptions,
): string {
  const directory = join(workDir, id);
  return launch.copiesDirectory === true ? getWorkingCopy(directory) : (launch.cwd ?? directory);
}

/**
 * Returns where a database role keeps its files. Ubuntu's AppArmor profile confines mysqld to its own
 * and the temporary directories, and PostgreSQL rejects a directory on a Windows drive in WSL.
 */
function findTemporaryPath(id: NodeId, { system }: WorldOptions, mark: string): string | undefined {
  if (system.launch.databases?.some(({ server }) => server === id) !== true) return undefined;
  return resolve(findTemporaryRoot(), `dtest-${mark}-${id}`);
}
