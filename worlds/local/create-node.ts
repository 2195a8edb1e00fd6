import { join } from 'node:path';
import { execa } from 'execa';
import type { Exchange } from '../../core/system/exchange.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import type { StartKind } from '../../core/cluster/incarnation-start.ts';
import { isLinux, procPath } from '../../core/host/platform.ts';
import type { DataExport } from '../../core/cluster/real-node.ts';
import type { Settings } from '../../core/options/settings.ts';
import type { NodeConfig } from '../../core/system/system.ts';
import type { WorldOptions } from '../../core/cluster/world.ts';
import { listFiles, overwriteInside, replaceInside } from '../../core/host/files.ts';
import type { ClusterNetwork } from './cluster-network.ts';
import { createCpuControl } from './cpu-control.ts';
import { includesData, moveFiles } from './data-files.ts';
import { createDutyCycle } from './duty-cycle.ts';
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
import { getWorkingCopy, listWrittenFiles } from './working-copy.ts';
import {
  assertClockLibraryLoads,
  buildClockLibrary,
  clockLibraryFile,
  writeLibraryOffset,
} from './wall-clock-library.ts';
import { getStartDirectory } from './node-directories.ts';

export interface NodeContext {
  readonly options: WorldOptions;
  readonly mark: string;
  readonly links: ClusterNetwork;
  readonly statements: LocalStatementProxies | undefined;
  readonly runFile: RunFile;
  readonly exchange: Exchange | undefined;
  readonly data: DataAccess | undefined;
}

/** Creates a node with the controls that the planned faults need, without starting it. */
export function createNode(id: NodeId, context: NodeContext): LocalNode {
  const { options, mark, data } = context;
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
  const place = configFor(id, root, context);
  const createdMs = Date.now();
  const listWritten = (): readonly string[] =>
    options.system.launch.copiesDirectory === true
      ? listWrittenFiles(getWorkingCopy(root), createdMs)
      : [];
  const storesData = (): Promise<boolean> =>
    Promise.try(() =>
      includesData([...listFiles(dataDirOf(root)), ...listWritten()], options, place),
    );
  const exportData: DataExport['exportData'] = async (directory, maxBytes) => {
    const stored = listFiles(dataDirOf(root)).map(
      (path) => [join(dataDirOf(root), path), join(directory, path)] as const,
    );
    const written = listWritten().map(
      (path) => [join(getWorkingCopy(root), path), join(directory, 'cwd', path)] as const,
    );
    await moveFiles(root, [...stored, ...written], maxBytes);
  };
  const exec = (command: readonly string[], signal: AbortSignal): Promise<string> => {
    const { launch } = options.system;
    const enter = context.links.namespaces?.get(id)?.enter ?? [];
    const cwd = getStartDirectory(id, options);
    const env = { ...launch.environment?.(place, options.settings), ...markedEnvironment(mark) };
    return runCommand([...enter, ...command], { cwd, env, signal });
  };
  return addFaultControls({ ...node, ...limits, storesData, exportData, exec }, options, {
    canPatch: canSetWallClocks,
    isLinux: isLinux(),
    pids,
    setLibraryOffset: (aheadMs) => writeLibraryOffset(clockLibrary, aheadMs),
    async survey() {
      const directories = (await pids()).map((pid) => procPath(pid));
      return (await execa('sh', ['-c', faketimeSurvey, 'sh', ...directories])).stdout;
    },
    data,
    place,
    isAwake,
    throttle: createLocalThrottle(mark, id, pids),
    put: (name, content) => replaceInside(root, name, content),
  });
}

function configFor(
  id: NodeId,
  directory: string,
  { options, links: { listens, dial }, statements }: NodeContext,
): NodeConfig {
  const config = createNodeConfig({
    cluster: options.runId,
    id,
    nodes: options.nodes,
    listens,
    dial,
    directory,
  });
  return statements?.redirectNode(config) ?? config;
}

function createBaseNode(id: NodeId, directory: string, context: NodeContext): LocalNode {
  const { options, mark, links, runFile, exchange } = context;
  const namespace = links.namespaces?.get(id);
  const { upgrade } = options;
  const { launch } = options.system;
  const place = configFor(id, directory, context);
  const programWith =
    (settings: Settings) =>
    (start: StartKind): Program => {
      const config = { ...place, start };
      const environment = launch.environment?.(config, settings);
      return {
        command: [...(namespace?.enter ?? []), ...launch.command(config, settings)],
        environment: {
          ...environment,
          ...faultEnvironment(options, directory, canSetWallClocks, {
            ...process.env,
            ...environment,
          }),
          ...markedEnvironment(mark),
        },
        files: launch.files?.(config, settings) ?? {},
      };
    };
  const role = options.system.traits?.roles?.find(({ nodes }) => nodes.includes(id));
  const opened = role?.listens === false ? [] : launch.ports;
  const forClients = opened.filter(({ reachedBy }) => reachedBy !== 'peers');
  return createLocalNode({
    id,
    directory,
    startIn: getStartDirectory(id, options),
    ...(launch.logs === undefined ? {} : { fileLogs: launch.logs }),
    getProgram: programWith(options.settings),
    ...(upgrade && {
      getUpgradedProgram: programWith({ ...options.settings, ...upgrade.settings }),
    }),
    addresses: namespace?.addresses ?? getClientAddresses(id, links.listens, links.dial),
    listens: namespace === undefined ? Object.values(place.listen) : [],
    awaited: Object.values(selectPorts(namespace?.addresses ?? place.listen, forClients)),
    // A server that was only ever called by hand may not survive a connection without a request.
    avoidsConnections: launch.copiesDirectory === true,
    refreshPorts: namespace?.refresh,
    exchange,
    onSpawn: (process) => runFile.add(id, process),
    recordResources: async (list) => runFile.addSegments(await findSegments(list)),
  });
}
