import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Cluster } from '../../core/cluster/cluster.ts';
import { startDatabases } from '../../core/system/database.ts';
import { getOs } from '../../core/host/platform.ts';
import { messageOf } from '../../core/message-of.ts';
import type { WorldOptions } from '../../core/cluster/world.ts';
import { saveLogsOfFailedStart } from '../shared/failed-start.ts';
import { killProcesses } from './clean.ts';
import type { ClusterNetwork, NetworkContext } from './cluster-network.ts';
import { openDirectNetwork, startProxiedNetwork } from './links.ts';
import { type NetworkMode, chooseNetworkMode } from './network-mode.ts';
import { type StartContext, createNode, describeFirstStart } from './create-node.ts';
import { planFileLayout } from './files/layout.ts';
import {
  type DirectoryContext,
  createNodeDirectories,
  listNodeDirectories,
} from './files/node-directories.ts';
import { type NodeFiles, openNodeFiles } from './files/node-files.ts';
import { ViewRefused } from './files/project-views.ts';
import { findViewTools } from './files/view-support.ts';
import { findLauncher } from './launchers.ts';
import type { LocalNode } from './node.ts';
import { assignPorts } from './node-config.ts';
import { applyNodePorts, reservePorts } from './ports.ts';
import { detectBypasses } from './proxy-bypass.ts';
import { assertSupported } from './requirements.ts';
import { type RunRecord, createRunFile } from './run-record.ts';
import { createMarkedDirectory, removeMarkedDirectory } from './run-mark.ts';
import {
  type DataAccess,
  needsStorage,
  storageFacts,
  explainNoVolumes,
} from './storage/disk-tool.ts';
import { removeThrottles } from './storage/throttle.ts';
import { openData, shareMounts, unmountVolume } from './storage/volume.ts';

/**
 * Starts each node as a local process. A failed start leaves nothing behind. A kept cluster stays
 * up when it is disposed, until `clean` removes it.
 */
export async function startCluster(options: WorldOptions, stateDir: string): Promise<Cluster> {
  expectSafeNames([options.runId, ...options.nodes]);
  assertSupported(options);
  const { launch, name } = options.system;
  const isIsolated = options.isIsolated === true;
  const mayHaveView = launch.cwd !== undefined && findViewTools() !== undefined;
  let attempt: Attempt = { hasView: isIsolated || mayHaveView };
  // Each of the two errors comes at most once.
  for (;;) {
    try {
      return await attemptStart(options, stateDir, attempt);
    } catch (error) {
      if (error instanceof ViewRefused && isIsolated) {
        throw new Error(
          `expected to give the nodes of ${name} a private view of this machine's files, so that generated requests can change none of them; use --world sim`,
          { cause: error },
        );
      }
      if (error instanceof ViewRefused) attempt = { ...attempt, hasView: false };
      else if (error instanceof ProxiesNeeded)
        attempt = { ...attempt, fallbackReason: error.message };
      else throw error;
    }
  }
}

/** The mechanisms with which a start is tried. */
interface Attempt {
  readonly hasView: boolean;
  /** If set, the links go through proxies. */
  readonly fallbackReason?: string;
}

/** The nodes do not work in network namespaces. The message says why, as a clause. */
class ProxiesNeeded extends Error {}

async function attemptStart(
  options: WorldOptions,
  stateDir: string,
  { hasView, fallbackReason }: Attempt,
): Promise<Cluster> {
  const { nodes: ids, system, keep, workDir } = options;
  const mark = randomUUID();
  await using undo = new AsyncDisposableStack();

  const ports = undo.use(await reservePorts(ids.length * system.launch.ports.length));
  const numbers = await applyNodePorts(system.launch, ports.ports);
  const reserved = assignPorts(ids, system.launch.ports, numbers);
  const directories = { options, mark, layout: planFileLayout(options, hasView) };
  const record = createInitialRecord(directories);
  const runFile = undo.use(await createRunFile(stateDir, record, options.onRecord));
  for (const folder of record.folders.toReversed())
    undo.defer(() => settleAll([removeMarkedDirectory(folder, mark)]));
  await createNodeDirectories(directories);
  const data = await openAllData(options, mark, undo);
  // Killing the nodes leaves their daemons and their shared memory.
  undo.defer(() => settleAll([killProcesses(runFile.getRecord())]));

  const exchange = system.launch.exchange?.({
    nodes: ids,
    settings: options.settings,
    seed: options.seed ?? 0,
    onInvariantViolation: (brokenInvariant) => options.onInvariantViolation?.(brokenInvariant),
  });
  const directory = join(workDir, proxiesDirectory);
  const mode: NetworkMode =
    fallbackReason === undefined
      ? chooseNetworkMode(options, reserved)
      : { kind: 'proxies', fallback: { reason: fallbackReason } };
  const warning = mode.kind === 'namespaces' ? undefined : mode.warning;
  if (warning !== undefined) options.onProgress?.(warning);
  const context = { options, mark, directory, runFile, reserved };
  const links = undo.use(await startNetwork(context, mode));
  const statements = undo.use(await startStatements(context, links));
  const start = { options, links, statements };
  const files = undo.use(await openFiles(directories, start));

  const nodes = ids.map((id, at) =>
    createNode(id, {
      ...start,
      mark,
      runFile,
      exchange,
      data: data[at],
      place: files.getPlace(id),
    }),
  );
  undo.defer(() => settleAll(nodes.map((node) => node.kill())));
  options.onProgress?.(`starting ${ids.join(', ')}`);
  await startNodes(nodes, links, options).catch(async (cause: unknown) => {
    await saveLogsOfFailedStart(nodes, options);
    if (warning === undefined) throw cause;
    throw new Error(`${warning}.\n${messageOf(cause)}`, { cause });
  });

  const mayBypass = links.dial.length > 0 && system.launch.mayBypassProxies;
  const rest = undo.move();
  return {
    world: 'local',
    isIsolated: options.isIsolated === true && mode.kind === 'namespaces',
    nodes,
    network:
      exchange?.network ??
      (mayBypass ? detectBypasses(links.network, nodes, reserved) : links.network),
    ...(statements && { statements: statements.proxies }),
    facts: {
      ...links.facts,
      ...(exchange === undefined ? {} : { links: 'exchange' }),
      platform: getOs(),
      ...(directories.layout && { project: hasView ? 'view' : 'copy' }),
      ...storageFacts(data),
    },
    [Symbol.asyncDispose]: async () => {
      if (!keep) return rest.disposeAsync();
      await files[Symbol.asyncDispose]();
      await links.abandon();
      await ports[Symbol.asyncDispose]();
    },
  };
}

/** Asks the system file for each node's start first, because that may write a file into the project. */
async function openFiles(context: DirectoryContext, start: StartContext): Promise<NodeFiles> {
  const { layout, options } = context;
  if (layout !== undefined) {
    const commands = options.nodes.map((id) => describeFirstStart(id, start).command.join(' '));
    const launcher = findLauncher(commands.join('\n'), layout.cwd);
    if (layout.hasView && launcher !== undefined)
      throw new ViewRefused(`${launcher} would start the nodes outside their view`);
  }
  return openNodeFiles(context, start.links);
}

async function startInOrder(
  nodes: readonly LocalNode[],
  intervalMs: number,
  signal: AbortSignal | undefined,
): Promise<void> {
  for (const [index, node] of nodes.entries()) {
    if (index > 0) await sleep(intervalMs, undefined, { signal });
    await node.start();
  }
}

/** Rejects with `ProxiesNeeded` if the network does not suit the nodes, whether or not they started. */
async function startNodes(
  nodes: readonly LocalNode[],
  links: ClusterNetwork,
  { system, signal }: WorldOptions,
): Promise<void> {
  const { startIntervalMs, databases } = system.launch;
  await startDatabases(databases, nodes, signal);
  const started =
    startIntervalMs === undefined
      ? settleAll(nodes.map((node) => node.start()))
      : startInOrder(nodes, startIntervalMs, signal);
  await Promise.allSettled([started]);
  const unsupportedReason = (await links.findProblem?.(nodes)) ?? null;
  if (unsupportedReason === null) return started;
  // A launcher passes SIGTERM on to a server that SIGKILL would not reach.
  await settleAll(nodes.map((node) => node.stop()));
  throw new ProxiesNeeded(unsupportedReason);
}

async function startNetwork(context: NetworkContext, mode: NetworkMode): Promise<ClusterNetwork> {
  if (mode.kind !== 'direct') await createMarkedDirectory(context.directory, context.mark);
  switch (mode.kind) {
    case 'direct':
      return openDirectNetwork(context);
    case 'proxies':
      return startProxiedNetwork(context, mode.fallback);
    case 'namespaces': {
      const { startNamespaces } = await import('./namespaces/network.ts');
      return startNamespaces(context, mode.tools, mode.addressing);
    }
  }
}

async function startStatements(context: NetworkContext, links: ClusterNetwork) {
  if (context.options.statements !== true) return undefined;
  const { startStatementProxies } = await import('./statement-proxies.ts');
  return startStatementProxies(context, links);
}

/** Opens each node's data for disk faults, if any are planned. `undo` unmounts the volumes. */
async function openAllData(
  options: WorldOptions,
  mark: string,
  undo: AsyncDisposableStack,
): Promise<readonly DataAccess[]> {
  if (!needsStorage(options)) return [];
  const directories = options.nodes.map((id) => join(options.workDir, id));
  const unmount = (): void => {
    for (const directory of directories) unmountVolume(directory);
  };
  undo.defer(unmount);
  undo.defer(() => settleAll([removeThrottles(mark)]));
  const unwanted = explainNoVolumes(options);
  if (unwanted === null) await settleAll(directories.map(shareMounts));
  return Promise.all(directories.map((directory) => openData(directory, mark, unwanted)));
}

/** Not a valid node name, so it cannot collide with one. */
const proxiesDirectory = '.proxies';

function createInitialRecord(context: DirectoryContext): RunRecord {
  const { options, mark } = context;
  const { runId, owner, keep, workDir } = options;
  return {
    runId,
    owner,
    keep,
    mark,
    workDir,
    folders: [...listNodeDirectories(context), join(workDir, proxiesDirectory)],
    processes: {},
  };
}

/** Waits for all promises before it rejects, so that no work continues after an error. */
async function settleAll(all: readonly Promise<unknown>[]): Promise<void> {
  const settled = await Promise.allSettled(all);
  const reasons = settled.filter((each) => each.status === 'rejected').map(toError);
  const [first, second] = reasons;
  if (second !== undefined) {
    throw new AggregateError(reasons, reasons.map((each) => each.message).join('\n'));
  }
  if (first !== undefined) throw first;
}

function toError({ reason }: PromiseRejectedResult): Error {
  return reason instanceof Error ? reason : new Error(String(reason));
}

/** The names are used as file names. */
function expectSafeNames(names: readonly string[]): void {
  for (const name of names) {
    if (/^[A-Za-z0-9_][A-Za-z0-9_.-]{0,127}$/.test(name)) continue;
    throw new Error(
      `expected names of runs and nodes to be letters, digits, dots, dashes and underscores, got ` +
        JSON.stringify(name),
    );
  }
  if (new Set(names.slice(1)).size !== names.length - 1) {
    throw new Error(`expected nodes with different names, got ${names.slice(1).join(', ')}`);
  }
}
