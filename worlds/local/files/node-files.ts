/*
 * Keeps local nodes from changing the user's files. They always write to a copy of their project. Where the
 * machine allows a view, that copy is mounted at the path of the project, so a program notices no difference,
 * and overlays protect the home directory and what was too large to copy. Elsewhere, the nodes start in the copy.
 */
import { realpathSync } from 'node:fs';
import { join, relative } from 'node:path';
import type { Workspace } from '../../../core/cluster/cluster.ts';
import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { ClusterNetwork } from '../cluster-network.ts';
import type { Program } from '../node-start.ts';
import { type FileLayout, getCopy } from './layout.ts';
import { type DirectoryContext, findNodeTemporaryPath } from './node-directories.ts';
import { copyProject } from './project-copy.ts';
import { listProjectEntries } from './project-entries.ts';
import { type ProjectViews, mountViews } from './project-views.ts';

/** The files of a cluster's nodes. */
export interface NodeFiles extends AsyncDisposable {
  getPlace(id: NodeId): NodePlace;
}

/** Where one node runs. */
export interface NodePlace {
  /** The working directory in which dtest spawns its programs. */
  readonly directory: string;
  readonly hasView: boolean;
  /** Changes a program so that it runs with the node's files and network. */
  confine(program: Program): Program;
  /** Returns the path at which dtest finds the file that the node knows by an absolute path. */
  readonly locate: (path: string) => string;
  /** The node's working directory on this machine, if no other node shares it. */
  readonly ownDirectory?: string;
  /** Where the commands of `setup` and of a `shell` client see what the nodes see. */
  readonly workspace?: Workspace;
}

/** Copies the project as it is now. Rejects with `ViewRefused` if the layout has a view that cannot be built. */
export async function openNodeFiles(
  context: DirectoryContext,
  network: ClusterNetwork,
): Promise<NodeFiles> {
  const { options, layout } = context;
  const enterNetwork = (id: NodeId): readonly string[] => network.namespaces?.get(id)?.enter ?? [];
  if (layout === undefined) {
    return {
      getPlace: (id) => ({
        directory: join(options.workDir, id),
        hasView: false,
        confine: (program) => ({ ...program, command: [...enterNetwork(id), ...program.command] }),
        locate: (path) => path,
      }),
      [Symbol.asyncDispose]: () => Promise.resolve(),
    };
  }
  const entries = listProjectEntries(layout);
  for (const { path } of layout.copies) await copyProject(layout, entries, path);
  const views = layout.hasView
    ? await mountViews({ ...context, layout }, network, entries)
    : undefined;
  return {
    getPlace(id) {
      const { workspace, ...place } =
        views === undefined
          ? placeInCopy(id, { ...context, layout }, enterNetwork(id))
          : placeInView(id, { ...context, layout }, views);
      if (options.system.launch.hasCommandPerNode)
        return { ...place, ownDirectory: getCopiedCwd(layout, id) };
      // A command of `setup` may need a socket or a program that an isolated view lacks.
      return options.isIsolated === true ? place : { ...place, workspace };
    },
    [Symbol.asyncDispose]: async () => views?.[Symbol.asyncDispose](),
  };
}

type ProjectContext = DirectoryContext & { readonly layout: FileLayout };
type SharedPlace = NodePlace & { readonly workspace: Workspace };

function placeInView(id: NodeId, context: ProjectContext, views: ProjectViews): SharedPlace {
  const { cwd } = context.layout;
  const temporary = findNodeTemporaryPath(id, context);
  return {
    directory: cwd,
    hasView: true,
    confine: ({ command, environment, files }) => ({
      command: [...views.enter(id, { withNetwork: true }), ...command],
      environment: { ...(temporary !== undefined && { TMPDIR: temporary }), ...environment },
      files,
    }),
    locate: (path) => views.locate(id, path),
    workspace: { directory: cwd, enter: views.enter(id, { withNetwork: false }) },
  };
}

function placeInCopy(id: NodeId, context: ProjectContext, enter: readonly string[]): SharedPlace {
  const directory = getCopiedCwd(context.layout, id);
  const move = createPathMover(id, context);
  const moveValues = (table: Readonly<Record<string, string>>): Record<string, string> =>
    Object.fromEntries(Object.entries(table).map(([name, value]) => [name, move(value)]));
  return {
    directory,
    hasView: false,
    confine: ({ command, environment, files }) => ({
      command: [...enter, ...command.map(move)],
      environment: { PWD: directory, ...moveValues(environment) },
      files: moveValues(files),
    }),
    locate: move,
    workspace: { directory, enter: [] },
  };
}

function getCopiedCwd(layout: FileLayout, id: NodeId): string {
  return join(getCopy(layout, id).path, relative(layout.project, layout.cwd));
}

/**
 * Returns a function that makes the paths of the project in a text lead into a node's copy. A program that is
 * started by its absolute path would otherwise write beside the original.
 */
function createPathMover(
  id: NodeId,
  { options, layout }: ProjectContext,
): (text: string) => string {
  const { project, cwd, workDir } = layout;
  // The system file may know the project by a path with a link.
  const given = join(options.system.launch.cwd ?? cwd, relative(cwd, project));
  const spellings = realpathSync(given) === project ? [project, given] : [project];
  const moves = new Map<string, string>([
    [workDir, workDir],
    [options.workDir, options.workDir],
    ...spellings.map((path) => [path, getCopy(layout, id).path] as const),
  ]);
  const paths = [...moves.keys()].sort((one, other) => other.length - one.length);
  const choices = paths.map((path) => RegExp.escape(path)).join('|');
  const pattern = new RegExp(String.raw`(?<![\w.~-])(?:${choices})(?![\w.-])`, 'g');
  return (text) => text.replaceAll(pattern, (path) => moves.get(path) ?? path);
}
