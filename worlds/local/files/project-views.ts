/* Mounts each copy of the project at the project's path, in a mount namespace on top of the cluster's view. */
// cspell:ignore rbind
import { mkdirSync, readlinkSync, realpathSync, symlinkSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import type { NodeId } from '../../../core/cluster/node-id.ts';
import { containsPath } from '../../../core/host/contains-path.ts';
import { procPath } from '../../../core/host/platform.ts';
import { shellQuote } from '../../../core/host/shell-quote.ts';
import { messageOf } from '../../../core/message-of.ts';
import { type Shell, getScriptTimeoutMs } from '../../links/shell.ts';
import type { ClusterNetwork } from '../cluster-network.ts';
import { type Holder, startHolder } from '../namespaces/holder.ts';
import {
  createEnterCommand,
  createUnshareCommand,
  createUserCommand,
} from '../namespaces/support.ts';
import { type FileLayout, type ProjectCopy, findProject, getCopy } from './layout.ts';
import type { DirectoryContext } from './node-directories.ts';
import type { ProjectEntry } from './project-entries.ts';
import { findViewTools } from './view-support.ts';
import { buildView } from './view.ts';

export interface ProjectViews extends AsyncDisposable {
  /** Returns the command prefix that runs a program as this user in a node's working directory. */
  enter(id: NodeId, options: { readonly withNetwork: boolean }): readonly string[];
  /** Returns the path at which dtest finds a file of a node's view. */
  locate(id: NodeId, path: string): string;
}

/** The nodes cannot have a view. The message says why, as a clause. */
export class ViewRefused extends Error {}

type ViewContext = DirectoryContext & { readonly layout: FileLayout };

/** The copies must be complete. Rejects with `ViewRefused`. */
export async function mountViews(
  context: ViewContext,
  network: ClusterNetwork,
  entries: readonly ProjectEntry[],
): Promise<ProjectViews> {
  const { options, mark, layout } = context;
  const tools = findViewTools();
  if (tools === undefined) throw new ViewRefused('this user cannot create a mount namespace');
  await using undo = new AsyncDisposableStack();
  const timeoutMs = getScriptTimeoutMs(options.system.traits);
  const hold = async (prefix: readonly string[]): Promise<Holder> => {
    const command = [...prefix, '--propagation=slave'];
    return undo.use(await startHolder(command, 'a mount namespace for the nodes', mark, timeoutMs));
  };
  const holdInside = (pid: number, namespaces: readonly string[]): Promise<Holder> =>
    hold([...createEnterCommand(tools, pid, namespaces), tools.unshare, '--mount']);

  const holders = new Map<ProjectCopy, Holder>();
  try {
    // A process can be in only one user namespace, which must own its network and its mounts.
    const base = await (network.hubPid === undefined
      ? hold(createUnshareCommand(tools, '--mount'))
      : holdInside(network.hubPid, ['--net']));
    await buildClusterView(base.shell, context);
    for (const copy of layout.copies) {
      const holder = layout.copies.length === 1 ? base : await holdInside(base.pid, ['--mount']);
      await mountCopy(holder.shell, context, copy, entries);
      holders.set(copy, holder);
    }
  } catch (cause) {
    throw new ViewRefused(messageOf(cause), { cause });
  }

  const getPid = (id: NodeId): number => holders.get(getCopy(layout, id))?.pid ?? 0;
  const resources = undo.move();
  return {
    enter(id, { withNetwork }) {
      const node = withNetwork ? network.namespaces?.get(id) : undefined;
      const net = node === undefined ? [] : [`--net=${procPath(`${node.pid}/ns/net`)}`];
      return [
        ...createEnterCommand(tools, getPid(id), ['--mount', ...net]),
        ...createUserCommand(tools, layout.cwd),
      ];
    },
    locate: (id, path) => join(procPath(`${getPid(id)}/root`), path),
    [Symbol.asyncDispose]: () => resources.disposeAsync(),
  };
}

function buildClusterView(shell: Shell, { options, layout }: ViewContext): Promise<void> {
  const { system, nodes, workDir, isIsolated = false } = options;
  const stage = join(layout.directory, 'stage');
  mkdirSync(stage);
  const ofSystemFile = system.file ? [findProject(realpathSync(dirname(system.file.path)))] : [];
  const ofDatabases = nodes
    .map((id) => realpathSync(join(workDir, id)))
    .filter((path) => !containsPath(layout.directory, path));
  return buildView(shell, {
    stage,
    realDirectories: [...layout.copies.map(({ path }) => dirname(path)), ...ofDatabases],
    projects: [layout.project, ...ofSystemFile],
    isIsolated,
  });
}

/** Completes a copy with what was not copied and with the directories of the other nodes, and puts it in place. */
async function mountCopy(
  shell: Shell,
  { options, layout: { project, workDir, directory } }: ViewContext,
  copy: ProjectCopy,
  entries: readonly ProjectEntry[],
): Promise<void> {
  const bind = (source: string, target: string): Promise<string> =>
    shell.run(`mount --rbind ${shellQuote(source)} ${shellQuote(target)}`);
  for (const { path } of entries.filter(({ isCopied }) => !isCopied))
    await bind(path, join(copy.path, relative(project, path)));
  for (const id of options.nodes) {
    const stored = readlinkSync(join(workDir, id));
    const shown = join(copy.nodesDirectory, id);
    if (!containsPath(directory, stored)) {
      symlinkSync(stored, shown);
    } else if (stored !== shown) {
      mkdirSync(shown);
      await bind(stored, shown);
    }
  }
  await bind(copy.path, project);
  if (!containsPath(project, workDir)) await bind(copy.nodesDirectory, workDir);
}
