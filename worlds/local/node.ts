import { join } from 'node:path';
import type { Node, Pausable } from '../../core/cluster/cluster.ts';
import type { LogChunk, LogCursor, Monitored } from '../../core/cluster/incarnation.ts';
import type { Stoppable } from '../../core/cluster/real-node.ts';
import { ErasedLogs } from '../shared/erased-logs.ts';
import { readFileLogs, streamFileLogs } from './file-logs.ts';
import { createIncarnationLog } from './incarnation-log.ts';
import { assertOwnsPorts, hasSockets } from './listening-ports.ts';
import { readLogEnd, streamLogFile } from './log-file.ts';
import type { NodeProcess } from './node-process.ts';
import { type LocalNodeOptions, type Activation, activate } from './node-start.ts';
import { freezeProcesses } from './process-tree.ts';
import { signalGroup } from './process-group.ts';
import { isAlive } from './run-record.ts';

/** A node that runs as a local process, with its descendants and daemons. */
export interface LocalNode extends Node, Monitored, Stoppable, SignalControls {
  /** Rejects, with the remedy, if faults would not reach the node's server. */
  readonly assertReachable: () => Promise<void>;
}

interface SignalControls extends Pausable {
  readonly pids: () => Promise<readonly number[]>;
  /** Whether the node is running and not paused. */
  readonly isAwake: () => Promise<boolean>;
}

export function createLocalNode(options: LocalNodeOptions): LocalNode {
  const { id, addresses, exchange, getProgram, getUpgradedProgram } = options;
  const logPath = join(options.directory, 'node.log');
  const records = { logPath, incarnations: createIncarnationLog() };
  const streamFiles = (cursor?: LogCursor): AsyncIterable<LogChunk> =>
    streamFileLogs(options.fileLogs, cursor);
  const erasedLogs = new ErasedLogs(streamFiles);
  let activation: Activation | undefined;
  /** The process of the last activation that has had one. */
  let previous: NodeProcess | undefined;
  let isUpgraded = false;
  const running = (): NodeProcess | undefined =>
    activation?.child?.hasExited() === false ? activation.child : undefined;
  const signalControls = createSignalControls(id, running);
  const kill = async (): Promise<void> => {
    const ending = activation;
    if (ending === undefined) return;
    ending.isKilled = true;
    await ending.spawned;
    await ending.child?.kill(options.recordResources);
    await options.refreshPorts?.();
    previous = ending.child ?? previous;
    if (activation === ending) activation = undefined;
  };
  return {
    id,
    addresses,
    ...(exchange === undefined ? {} : { exchange }),
    start: async () => {
      if (activation?.isKilled === true) await kill();
      if (
        activation === undefined ||
        (!activation.isStarting && activation.child?.hasExited() !== false)
      ) {
        const wanted = (isUpgraded ? getUpgradedProgram : undefined) ?? getProgram;
        previous = activation?.child ?? previous;
        activation = activate(
          { ...options, getProgram: wanted },
          { ...records, erasedLogs },
          previous,
        );
      }
      await activation.started;
      const child = running();
      if (child !== undefined) await options.recordResources?.(child.list);
    },
    kill,
    stop: async () => {
      if (activation !== undefined) activation.isKilled = true;
      const isGraceful = (await running()?.terminate()) ?? true;
      await kill();
      return isGraceful;
    },
    isRunning: async () => {
      const identity = await running()?.identity;
      return identity !== undefined && identity !== null && (await isAlive(identity));
    },
    logs: async () => {
      const written = await readFileLogs(options.fileLogs);
      return [await readLogEnd(logPath), written].filter((text) => text !== '').join('\n');
    },
    async *streamLogs(cursor) {
      yield* streamLogFile(logPath, cursor);
      // A reader with a cursor has seen what was erased.
      yield* cursor === undefined ? erasedLogs.stream() : streamFiles(cursor);
    },
    ...(options.avoidsConnections === true && {
      isListening: createListeningQuery(options, running),
    }),
    incarnations: () => records.incarnations.list(),
    getStart: records.incarnations.getStart,
    recordWipe: records.incarnations.recordWipe,
    ...signalControls,
    assertReachable: async () => assertOwnsPorts(id, await signalControls.pids(), options.awaited),
    ...(getUpgradedProgram && {
      isUpgraded: () => isUpgraded,
      setUpgraded: (wanted: boolean) => {
        isUpgraded = wanted;
      },
    }),
  };
}

/** Looks at the sockets of each process only until it has listened once. */
function createListeningQuery(
  { awaited, refreshPorts }: LocalNodeOptions,
  running: () => NodeProcess | undefined,
): () => Promise<boolean> {
  let listening: NodeProcess | undefined;
  return async () => {
    const child = running();
    if (child === undefined) return false;
    if (child !== listening && (await hasSockets(child.list, awaited))) {
      await refreshPorts?.();
      listening = child;
    }
    return child === listening;
  };
}

function createSignalControls(id: string, running: () => NodeProcess | undefined): SignalControls {
  let paused: NodeProcess | undefined;
  const list = async () => (await running()?.list()) ?? [];
  return {
    pause: async () => {
      const child = running();
      if (child?.group === undefined) {
        throw new Error(`expected ${id} to be running, but it is not; start it before pausing it`);
      }
      const groups = await freezeProcesses(child.list, [child.group]);
      paused = child;
      await signalGroup(groups, 'SIGSTOP');
    },
    resume: async () => {
      await signalGroup(
        (await list()).map(({ group }) => group),
        'SIGCONT',
      );
      paused = undefined;
    },
    pids: async () => (await list()).map(({ pid }) => pid),
    isAwake: () => Promise.resolve(running() !== undefined && running() !== paused),
  };
}
