/*
 * Says where the files of a local cluster are. Everything lies in the work directory:
 *
 *   n1/                   The node's directory, with `data/` and its log. With a view, it is a link.
 *   .files/stage/         The layers of the view.
 *   .files/0/project/     A copy of the project.
 *   .files/0/nodes/       What the view shows as the work directory, if that is outside the project.
 *
 * Linux refuses to rename a file from one mount to another, even on one disk. In a view, the copy is a
 * mount. So a node's directory and its TMPDIR are stored inside the copy, at the path of the work directory.
 */
import { realpathSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { WorldOptions } from '../../../core/cluster/world.ts';
import { containsPath } from '../../../core/host/contains-path.ts';
import { getHomeDirectory } from '../../../core/host/platform.ts';
import { findProjectRoot } from '../../../core/host/project-root.ts';

export interface FileLayout {
  /** The real path of the directory in which the nodes start. */
  readonly cwd: string;
  /** The real path of the project that contains `cwd`. */
  readonly project: string;
  /** The real path of the work directory. */
  readonly workDir: string;
  /** Holds the copies and the layers of the view. */
  readonly directory: string;
  /** Whether the nodes see their copy at the path of the project. Otherwise they start in the copy. */
  readonly hasView: boolean;
  readonly copies: readonly ProjectCopy[];
}

/** A copy of the project, and the nodes that share it. */
export interface ProjectCopy {
  readonly path: string;
  readonly nodes: readonly NodeId[];
  /** Stores the directories of these nodes, if they have a view. */
  readonly nodesDirectory: string;
}

/** Not a valid node name, so it cannot collide with one. */
const filesDirectory = '.files';
/** The nodes' TMPDIR in a view, beside their directories. */
export const temporaryDirectory = '.tmp';

/** Returns undefined for a bundled system, which starts in its own directories, unless it must be isolated. */
export function planFileLayout(options: WorldOptions, hasView: boolean): FileLayout | undefined {
  const { launch } = options.system;
  if (launch.cwd === undefined && options.isIsolated !== true) return undefined;
  const cwd = findRealDirectory(launch.cwd ?? '.');
  const project = findProject(cwd);
  const workDir = realpathSync(options.workDir);
  const directory = join(workDir, filesDirectory);
  const groups = launch.hasCommandPerNode ? options.nodes.map((id) => [id]) : [options.nodes];
  const copies = groups.map((nodes, index): ProjectCopy => {
    const path = join(directory, String(index), 'project');
    const nodesDirectory = containsPath(project, workDir)
      ? join(path, relative(project, workDir))
      : join(directory, String(index), 'nodes');
    return { path, nodes, nodesDirectory };
  });
  return { cwd, project, workDir, directory, hasView, copies };
}

/** Returns the copy in which a node runs. */
export function getCopy({ copies }: FileLayout, id: NodeId): ProjectCopy {
  const copy = copies.find(({ nodes }) => nodes.includes(id));
  if (copy === undefined) throw new Error(`expected a copy of the project for ${id}`);
  return copy;
}

/** Returns the project of a directory. A stray `.git` or `package.json` makes no project of a home directory. */
export function findProject(directory: string): string {
  const root = findProjectRoot(directory);
  if (root === undefined) return directory;
  return containsPath(root, getHomeDirectory()) || root === tmpdir() ? directory : root;
}

function findRealDirectory(cwd: string): string {
  const expected = 'expected `cwd`, in which the nodes start, to be a directory of your project';
  let path: string;
  try {
    path = realpathSync(cwd);
  } catch (cause) {
    throw new Error(`${expected}, but ${cwd} does not exist`, { cause });
  }
  if (path !== '/') return path;
  throw new Error(`${expected}, got /; move the system file, or set \`cwd\``);
}
