import type Docker from 'dockerode';
import type { Node, Pausable, CpuLimit, ContainerInspection } from '../core/cluster/cluster.ts';
import type { LogChunk, Monitored } from '../core/cluster/incarnation.ts';
import { messageOf } from '../core/message-of.ts';
import type { StartKind } from '../core/cluster/incarnation-start.ts';
import { type Stoppable, stopGraceMs } from '../core/cluster/real-node.ts';
import { collectLogEnd } from '../worlds/local/log-file.ts';
import { ignoreStatus } from './errors.ts';
import { trackExits } from './exits.ts';
import { createCpuLimiter } from './limits.ts';
import { ErasedLogs } from '../worlds/shared/erased-logs.ts';
import { streamFileLogs, streamOutput } from './logs.ts';

const killTimeoutMs = 10_000;
const freezeTimeoutMs = 30_000;
const killedCode = 137;

export interface ContainerNode
  extends Node, Monitored, Pausable, CpuLimit, Stoppable, ContainerInspection {
  /** Returns the container of the version that the node currently runs. */
  readonly container: () => Docker.Container;
}

/** The container of one version of the system. */
export interface Version {
  /** Returns the current container, which `prepare` may replace. */
  readonly getContainer: () => Docker.Container;
  /** Called before each start. */
  readonly prepare: (start: StartKind) => Promise<void>;
  /** Lists the current container and those that it replaced. */
  readonly listContainers: () => readonly Docker.Container[];
  readonly fileLogs: readonly string[];
}

/** Creates a node backed by a Docker container. `second` is the other version, for upgrades. */
export function createContainerNode(
  { id, addresses }: Pick<Node, 'id' | 'addresses'>,
  first: Version,
  second?: Version,
): ContainerNode {
  let version = first;
  const container = (): Docker.Container => version.getContainer();
  const state = async () => (await container().inspect()).State;
  const exits = trackExits(container);
  const erasedLogs = new ErasedLogs(() => streamFileLogs(container(), version.fileLogs));
  // Two starts at once would both replace the container.
  let starting: Promise<void> | undefined;
  const start = async (): Promise<void> => {
    // A paused container counts as running, and Docker refuses to start it.
    if ((await state()).Running) return;
    await exits.recordStart(version.prepare, () => ignoreStatus(container().start(), 304));
  };
  // Docker ignores a signal for a container that has not started yet, which would then keep running.
  const prepareToStop = async (): Promise<void> => {
    await starting?.catch(() => undefined);
    // Only a running container can show its files.
    await erasedLogs.copyFiles();
    await exits.expectExit();
  };
  async function* streamLogs(): AsyncGenerator<LogChunk> {
    yield* streamOutput([...first.listContainers(), ...(second?.listContainers() ?? [])]);
    yield* erasedLogs.stream();
  }
  return {
    id,
    addresses,
    container,
    start: () => (starting ??= start().finally(() => (starting = undefined))),
    kill: async () => {
      await prepareToStop();
      await ignoreStatus(container().kill({ signal: 'SIGKILL' }), 409);
      await waitForExit(id, container());
    },
    stop: async () => {
      await prepareToStop();
      await ignoreStatus(container().stop({ t: stopGraceMs / 1000 }), 304);
      await waitForExit(id, container());
      await exits.recordStop();
      return (await state()).ExitCode !== killedCode;
    },
    incarnations: exits.incarnations,
    getStart: exits.getStart,
    recordWipe: exits.recordWipe,
    isRunning: async () => (await state()).Running,
    hasRetriedStart: async () => (await container().inspect()).RestartCount > 0,
    logs: () => collectLogEnd(streamLogs()),
    streamLogs,
    pause: async () => {
      if (!(await state()).Paused) await freeze(container());
    },
    resume: async () => {
      if ((await state()).Paused) await container().unpause();
    },
    limitCpu: createCpuLimiter(container),
    ...(second && {
      isUpgraded: () => version === second,
      setUpgraded: (isUpgraded: boolean) => {
        version = isUpgraded ? second : first;
      },
    }),
  };
}

/**
 * Pauses a container, with retries. A thread freezes only when it is next scheduled. If one is
 * waiting for CPU or disk, runc soon gives up, thaws the others, and expects the caller to retry
 * (https://github.com/opencontainers/runc/pull/4388).
 */
async function freeze(container: Docker.Container): Promise<void> {
  const deadlineMs = performance.now() + freezeTimeoutMs;
  for (;;) {
    try {
      await container.pause();
      return;
    } catch (error) {
      if (!messageOf(error).includes('to freeze') || performance.now() > deadlineMs) throw error;
    }
  }
}

async function waitForExit(id: string, container: Docker.Container): Promise<void> {
  const abort = new AbortController();
  const timer = setTimeout(() => abort.abort(), killTimeoutMs);
  try {
    await container.wait({ condition: 'not-running', abortSignal: abort.signal });
  } catch (cause) {
    throw new Error(
      `Expected ${id} to exit within ${String(killTimeoutMs / 1000)} s of SIGKILL, but it is still running.`,
      { cause },
    );
  } finally {
    clearTimeout(timer);
  }
}
