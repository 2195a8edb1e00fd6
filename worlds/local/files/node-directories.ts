import { statSync } from 'node:fs';
import { chmod, mkdir, symlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { WorldOptions } from '../../../core/cluster/world.ts';
import { dataDirOf } from '../node-config.ts';
import { createMarkedDirectory } from '../run-mark.ts';
import { findTemporaryRoot } from '../temporary-root.ts';
import { type FileLayout, getCopy, temporaryDirectory } from './layout.ts';

/** What determines the directories of a cluster. */
export interface DirectoryContext {
  readonly options: WorldOptions;
  readonly mark: string;
  readonly layout: FileLayout | undefined;
}

/** Lists the paths that `createNodeDirectories` creates. A link comes before the directory to which it leads. */
export function listNodeDirectories(context: DirectoryContext): readonly string[] {
  const { options, layout } = context;
  return [
    ...options.nodes.flatMap((id) => [join(options.workDir, id), findDatabasePath(id, context)]),
    layout?.directory,
    findShortcut(context),
  ].filter((path) => path !== undefined);
}

/** Creates each node's directory in the work directory, or a link to it. */
export async function createNodeDirectories(context: DirectoryContext): Promise<void> {
  const { options, mark, layout } = context;
  if (layout !== undefined) await createMarkedDirectory(layout.directory, mark);
  if (layout?.hasView === true) await createTemporaryDirectories(context, layout);
  for (const id of options.nodes) {
    const directory = join(options.workDir, id);
    const ofDatabase = findDatabasePath(id, context);
    const inCopy =
      layout?.hasView === true ? join(getCopy(layout, id).nodesDirectory, id) : undefined;
    const stored = ofDatabase ?? inCopy ?? directory;
    await createMarkedDirectory(stored, mark);
    if (ofDatabase !== undefined) await chmod(ofDatabase, 0o700);
    if (stored !== directory) await symlink(stored, directory);
    await mkdir(dataDirOf(directory));
  }
}

/**
 * Returns the TMPDIR of a node in a view, from which it can rename a file into its data and its project.
 * Returns undefined if it keeps the machine's.
 */
export function findNodeTemporaryPath(id: NodeId, context: DirectoryContext): string | undefined {
  const shortcut = findShortcut(context);
  const isDatabase = findDatabasePath(id, context) !== undefined;
  return shortcut === undefined || isDatabase ? undefined : join(shortcut, temporaryLink);
}

const temporaryLink = 'tmp';

async function createTemporaryDirectories(
  context: DirectoryContext,
  { copies, workDir }: FileLayout,
): Promise<void> {
  for (const { nodesDirectory } of copies) {
    const path = join(nodesDirectory, temporaryDirectory);
    await mkdir(path, { recursive: true });
    await chmod(path, 0o1777);
  }
  const shortcut = findShortcut(context);
  if (shortcut === undefined) return;
  await createMarkedDirectory(shortcut, context.mark);
  await symlink(join(workDir, temporaryDirectory), join(shortcut, temporaryLink));
}

/**
 * Returns the directory with the link to the nodes' TMPDIR. Programs put sockets there, whose paths must be
 * short. There is none if the machine's TMPDIR is on another file system, since no rename leads out of that.
 */
function findShortcut({ mark, layout }: DirectoryContext): string | undefined {
  if (layout?.hasView !== true) return undefined;
  const device = statSync(tmpdir(), { throwIfNoEntry: false })?.dev;
  if (device !== statSync(layout.workDir).dev) return undefined;
  return resolve(tmpdir(), `dtest-${mark.slice(0, 8)}`);
}

/**
 * Returns where a database role keeps its files. Ubuntu's AppArmor profile confines mysqld to its own
 * and the temporary directories, and PostgreSQL rejects a directory on a Windows drive in WSL.
 */
function findDatabasePath(id: NodeId, { options, mark }: DirectoryContext): string | undefined {
  const { databases } = options.system.launch;
  if (!databases.some(({ server }) => server === id)) return undefined;
  return resolve(findTemporaryRoot(), `dtest-${mark}-${id}`);
}
