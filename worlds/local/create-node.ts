import { join } from 'node:path';
import { execa } from 'execa';
import type { Exchange } from '../../core/system/exchange.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import type { StartKind } from '../../core/cluster/incarnation-start.ts';
import { isLinux, procPath } from '../../core/host/platform.ts';
import type { DataExport } from '../../core/cluster/real-node.ts';
import type { Settings } from '../../core/options/settings.ts';
import type { Launch, NodeConfig } from '../../core/system/system.ts';
import type { WorldOptions } from '../../core/cluster/world.ts';
import { listFiles, overwriteInside, replaceInside } from '../../core/host/files.ts';
import type { ClusterNetwork } from './cluster-network.ts';
import { createCpuControl } from './cpu-control.ts';
import { includesData, moveFiles } from './data-files.ts';
import { createDutyCycle } from './duty-cycle.ts';
import type { NodePlace } from './files/node-files.ts';
import { listWrittenFiles } from './files/project-copy.ts';
import { explainRefusedRename } from './files/refused-rename.ts';
import { readExecutables } from './process-tree.ts';
import { addFaultControls, faultEnvironment, needsClockLibrary } from './fault-controls.ts';
import { faketimeSurvey } from './faketime.ts';
import { createProcessLimiter, tryProcessLimits } from './limits.ts';
import { type LocalNode, createLocalNode } from './node.ts';
import { dataDirOf, selectPorts, createNodeConfig, getClientAddresses } from './node-config.ts';
import type { Program } from './node-start.ts';
import { runCommand } from './run-command.ts';
import { markedEnvironment } from './run-mark.ts';
import type { RunFile } from './run-record.ts';
import { findSegments } from './shared-memory.ts';
import type { LocalStatementProxies } from './statement-proxies.ts';
import type { DataAccess } from './storage/disk-tool.ts';
import { createLocalThrottle } from './storage/throttle.ts';
import { canSetWallClocks } from './wall-clock.ts';
import {
  assertClockLibraryLoads,
  buildClockLibrary,
  clockLibraryFile,
  writeLibraryOffset,
} from './wall-clock-library.ts';

/** What determines the command of a node. */
export interface StartContext {
  readonly options: WorldOptions;
  readonly links: ClusterNetwork;
  readonly statements: LocalStatementProxies | undefined;
}

export interface NodeContext extends StartContext {
  readonly mark: string;
  readonly place: NodePlace;
  readonly runFile: RunFile;
  readonly exchange: Exchange | undefined;
  readonly data: DataAccess | undefined;
}

/** Creates a node with the controls that the planned faults need, without starting it. */
export function createNode(id: NodeId, context: NodeContext): LocalNode {
  const { options, mark, data, place } = context;
  const root = join(options.workDir, id);
  const base = createBaseNode(id, root, context);
  const node = context.statements?.attach(base) ?? base;
  const { pids, isAwake, assertReachable } = node;
  const tryLimits = async (): Promise<void> => {
    await assertReachable();
    await tryProcessLimits(await pids());
  };
  const clockLibrary = join(root, clockLibraryFile);
  const hasClockLibrary = needsClockLibrary(options, canSetWallClocks);
  if (hasClockLibrary) overwriteInside(root, clockLibraryFile, buildClockLibrary());
  const tryWallClock = async (): Promise<void> => {
    await assertReachable();
    if (hasClockLibrary) await assertClockLibraryLoads(root);
  };
  const limits = {
    trials: {
      kill: assertReachable,
      pause: assertReachable,
      'cpu-limit': assertReachable,
      'wall-clock': tryWallClock,
      'memory-limit': tryLimits,
      'open-files-limit': tryLimits,
    },
    limitCpu: createDutyCycle(node),
    ...(isLinux() && {
      limit: createProcessLimiter(pids),
      ...createCpuControl(node),
      listExecutables: async () => readExecutables(await pids()),
    }),
  };
  const config = configFor(id, context);
  const { ownDirectory } = place;
  const createdMs = Date.now();
  const listWritten = (): readonly string[] =>
    ownDirectory === undefined ? [] : listWrittenFiles(ownDirectory, createdMs);
  const storesData = (): Promise<boolean> =>
    Promise.try(() =>
      includesData([...listFiles(dataDirOf(root)), ...listWritten()], options, config),
    );
  const exportData: DataExport['exportData'] = async (directory, maxBytes) => {
    const stored = { from: dataDirOf(root), paths: listFiles(dataDirOf(root)), to: directory };
    const written = {
      from: ownDirectory ?? root,
      paths: listWritten(),
      to: join(directory, 'cwd'),
    };
    await moveFiles([stored, written], maxBytes);
  };
  const exec = (command: readonly string[], signal: AbortSignal): Promise<string> => {
    const environment = options.system.launch.environment?.(config, options.settings) ?? {};
    const program = place.confine({ command, environment, files: {} });
    const env = { ...program.environment, ...markedEnvironment(mark) };
    return runCommand(program.command, { cwd: place.directory, env, signal });
  };
  const files = { storesData, exportData, exec, workspace: place.workspace };
  return addFaultControls({ ...node, ...limits, ...files }, options, {
    canPatch: canSetWallClocks,
    isLinux: isLinux(),
    pids,
    setLibraryOffset: (aheadMs) => writeLibraryOffset(clockLibrary, aheadMs),
    async survey() {
      const directories = (await pids()).map((pid) => procPath(pid));
      return (await execa('sh', ['-c', faketimeSurvey, 'sh', ...directories])).stdout;
    },
    data,
    place: config,
    isAwake,
    throttle: createLocalThrottle(mark, id, pids),
    put: (name, content) => replaceInside(root, name, content),
  });
}

/** Returns what the system file wants a node to run at its first start. */
export function describeFirstStart(id: NodeId, context: StartContext): Program {
  const { system, settings } = context.options;
  return describeStart(system.launch, { ...configFor(id, context), start: 'first' }, settings);
}

function describeStart(launch: Launch, config: NodeConfig, settings: Settings): Program {
  return {
    environment: launch.environment?.(config, settings) ?? {},
    command: launch.command(config, settings),
    files: launch.files?.(config, settings) ?? {},
  };
}

function configFor(
  id: NodeId,
  { options, links: { listens, dial }, statements }: StartContext,
): NodeConfig {
  const config = createNodeConfig({
    cluster: options.runId,
    id,
    nodes: options.nodes,
    listens,
    dial,
    directory: join(options.workDir, id),
  });
  return statements?.redirectNode(config) ?? config;
}

function createBaseNode(id: NodeId, directory: string, context: NodeContext): LocalNode {
  const { options, mark, links, runFile, exchange, place } = context;
  const namespace = links.namespaces?.get(id);
  const { upgrade } = options;
  const { launch } = options.system;
  const config = configFor(id, context);
  const programWith =
    (settings: Settings) =>
    (start: StartKind): Program => {
      const program = place.confine(describeStart(launch, { ...config, start }, settings));
      const { environment } = program;
      return {
        ...program,
        environment: {
          ...environment,
          ...faultEnvironment(options, directory, canSetWallClocks, {
            ...process.env,
            ...environment,
          }),
          ...markedEnvironment(mark),
        },
      };
    };
  const role = options.system.traits.roles?.find(({ nodes }) => nodes.includes(id));
  const opened = role?.listens === false ? [] : launch.ports;
  const forClients = opened.filter(({ reachedBy }) => reachedBy !== 'peers');
  return createLocalNode({
    id,
    directory,
    startIn: place.directory,
    fileLogs: {
      directory: dataDirOf(directory),
      patterns: launch.logs ?? [],
      locate: place.locate,
    },
    ...((place.hasView || context.data?.noVolume === null) && {
      explainExit: explainRefusedRename,
    }),
    getProgram: programWith(options.settings),
    ...(upgrade && {
      getUpgradedProgram: programWith({ ...options.settings, ...upgrade.settings }),
    }),
    addresses: namespace?.addresses ?? getClientAddresses(id, links.listens, links.dial),
    listens: namespace === undefined ? Object.values(config.listen) : [],
    awaited: Object.values(selectPorts(namespace?.addresses ?? config.listen, forClients)),
    // A server that was only ever called by hand may not survive a connection without a request.
    avoidsConnections: launch.hasCommandPerNode,
    refreshPorts: namespace?.refresh,
    exchange,
    onSpawn: (process) => runFile.add(id, process),
    recordResources: async (list) => runFile.addSegments(await findSegments(list)),
  });
}
