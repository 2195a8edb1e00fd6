/* The faults of one node, as operations on its current pod. */
import type { Node, Pausable } from '../../core/cluster/cluster.ts';
import type { FaultNode } from '../../core/faults/fault-cluster.ts';
import type { Monitored } from '../../core/cluster/incarnation.ts';
import type { PodControl, PodRemoval } from '../../core/system/kubernetes.ts';
import type { DataDirectory, Stoppable, Upgradable } from '../../core/cluster/real-node.ts';
import { type ContainerHistory, type ContainerRun, wasKilled } from './container-history.ts';
import { KubectlError } from './kubectl.ts';
import { hasCondition } from './resources.ts';
import type { Deadline } from './lifecycle.ts';
import { losesDataWithPod } from './manifest.ts';
import {
  type NodeContext,
  type NodeState,
  type PodState,
  deletePod,
  isLeaving,
} from './reconciler.ts';
import { findStorage } from './workloads.ts';

export interface PodNodeOptions extends NodeContext {
  readonly state: NodeState;
  readonly history: ContainerHistory;
  /** Describes what the node's pod is waiting for. */
  readonly describe: () => string;
}

type PodNode = Omit<Node, 'addresses'> &
  Required<Pick<FaultNode, 'exec'>> &
  Pausable &
  Stoppable &
  Monitored &
  DataDirectory &
  PodControl;

/** Covers scheduling, attaching a volume to another machine, and the kubelet's restart delay. */
const minStartTimeoutMs = 180_000;
const terminationMarginMs = 60_000;

/** Creates the controls of a node whose pods `reconcileNode` looks after. */
export function createPodNode(options: PodNodeOptions): PodNode {
  const { state: node, history, kubectl, lifecycle, deployment } = options;
  // Stored data makes the run end with a restart of all nodes, which must erase nothing.
  const storesData =
    findStorage(node.workload.object) === 'persistent' &&
    !deployment.manifest.workloads.some(losesDataWithPod);
  const findRun = (): ContainerRun | undefined => findLiveRun(options);
  const deleteGracefully = async (): Promise<PodRemoval> => {
    const state = await waitForPod(options);
    const removal = trackRemoval(state, options);
    await deletePod(kubectl, state);
    return removal;
  };
  return {
    id: node.id,
    isRunning: () => Promise.resolve(findRun() !== undefined),
    logs: () => history.readLogs(),
    streamLogs: () => history.streamLogs(),
    getStart: () => history.listRuns().at(-1)?.start,
    incarnations: () => history.listIncarnations(),
    storesData: () => Promise.resolve(storesData),
    start: () => startNode(options),
    kill: () => killNode(options),
    async stop() {
      node.isHeld = true;
      if (findRun() === undefined) {
        await killNode(options);
        return true;
      }
      return (await deleteGracefully()).waitForExit();
    },
    async pause() {
      const run = findRun();
      if (run === undefined || ((await node.current?.sidecar?.pause()) ?? 0) === 0) {
        throw new Error(`expected a process to pause in pod/${node.podName}, found none`);
      }
      run.wasPaused = true;
    },
    async resume() {
      lifecycle.signal.throwIfAborted();
      const state = node.current;
      await state?.sidecar?.resume().catch((error: unknown) => {
        if (!isLeaving(state)) throw error;
      });
    },
    async exec(command, signal) {
      const container = node.workload.container.name;
      const args = ['exec', node.podName, '-c', container, '--', ...command];
      return (await kubectl.run(args, { signal })).trim();
    },
    deletePod: deleteGracefully,
    evictPod: () => evictPod(options),
  };
}

/** Adds the choice between the two versions of the system. */
export function createVersionControl(node: NodeState): Upgradable {
  return {
    isUpgraded: () => node.version === 'upgraded',
    setUpgraded(isUpgraded) {
      node.version = isUpgraded ? 'upgraded' : 'original';
    },
  };
}

/** Returns the run of the node's container that has not ended, if there is one. */
function findLiveRun({ history }: PodNodeOptions): ContainerRun | undefined {
  const run = history.listRuns().at(-1);
  return run?.endedMs === undefined ? run : undefined;
}

async function startNode(options: PodNodeOptions): Promise<void> {
  const { state: node, history, lifecycle, deployment } = options;
  node.isHeld = false;
  const isUp = (): boolean =>
    findLiveRun(options) !== undefined && node.current !== undefined && !isLeaving(node.current);
  if (isUp()) return;
  const earlierRuns = history.listRuns().length;
  // If this precedes the creation of the next pod, that pod need not be replaced again.
  await deployment.setVersion(node.version);
  const hasStarted = (): boolean =>
    history
      .listRuns()
      .slice(earlierRuns)
      .some(({ endedBy }) => endedBy !== 'kill' && endedBy !== 'deletion');
  await lifecycle.waitUntil(
    () => node.isHeld || isUp() || hasStarted(),
    createReplacementDeadline('start', options),
  );
}

/** `startTimeoutMs` only extends it, because a replacement has delays that the first start lacks. */
function createReplacementDeadline(
  goal: string,
  { state, startTimeoutMs = 0, describe }: PodNodeOptions,
): Deadline {
  return {
    expected: `a pod of ${state.id} to ${goal}`,
    timeoutMs: Math.max(minStartTimeoutMs, startTimeoutMs),
    describe,
  };
}

/**
 * A deletion alone is no crash, because it sends SIGTERM and runs hooks. SIGKILL alone does not
 * last, because the kubelet restarts the container. So the processes are stopped, the pod is
 * deleted, the processes are killed, and the next pod waits at the gate.
 */
async function killNode(options: PodNodeOptions): Promise<void> {
  const { state: node, history, kubectl, lifecycle } = options;
  lifecycle.signal.throwIfAborted();
  node.isHeld = true;
  const state = node.current;
  const sidecar = state?.sidecar;
  if (state === undefined || sidecar === undefined || state.isDeleted || state.isKilled) return;
  state.isKilled = true;
  node.clientPorts?.close();
  const run = findLiveRun(options);
  if (run !== undefined) run.endedBy ??= 'kill';
  const signal = async (send: () => Promise<unknown>): Promise<void> => {
    await send().catch(async (error: unknown) => {
      if (!isLeaving(state)) throw error;
      // The kubelet was faster, and has ended the sidecar too.
      await waitForPodEnd(state, options, () => state.isDeleted);
    });
  };
  try {
    await signal(() => sidecar.pause());
    await signal(() => sidecar.killNewProcesses());
    await deletePod(kubectl, state, 1);
    await signal(() => sidecar.kill());
  } catch (error) {
    // The pod is neither dead nor usable.
    lifecycle.fail(error);
    throw error;
  }
  node.clientPorts?.reset();
  history.recordKill(state.pod);
}

async function evictPod(options: PodNodeOptions): Promise<PodRemoval | null> {
  const { kubectl } = options;
  const state = await waitForPod(options);
  const { name, uid } = state.pod.metadata;
  const eviction = {
    apiVersion: 'policy/v1',
    kind: 'Eviction',
    metadata: { name },
    deleteOptions: { preconditions: { uid } },
  };
  const path = `/api/v1/namespaces/${kubectl.namespace}/pods/${name}/eviction`;
  const removal = trackRemoval(state, options);
  try {
    await kubectl.run(['create', '--raw', path, '--filename=-'], {
      input: JSON.stringify(eviction),
    });
  } catch (error) {
    // The status is 429 if a budget is used up, and 500 if "more than one PodDisruptionBudget" applies.
    if (!(error instanceof KubectlError) || !/disruption ?budget/i.test(error.detail)) throw error;
    return null;
  }
  state.isDeletionRequested = true;
  return removal;
}

/** Returns the node's pod, or waits for the next one if it is being replaced. */
async function waitForPod(options: PodNodeOptions): Promise<PodState> {
  const { state: node, lifecycle } = options;
  const deadline = createReplacementDeadline('exist', options);
  for (;;) {
    if (node.current?.isDeleted === false) return node.current;
    await lifecycle.waitUntil(() => node.current?.isDeleted === false, deadline);
  }
}

function trackRemoval(state: PodState, options: PodNodeOptions): PodRemoval {
  const run = findLiveRun(options);
  return {
    wasReady: hasCondition(state.pod, 'Ready'),
    async waitForExit() {
      await waitForPodEnd(state, options, () => run?.endedMs !== undefined || state.isDeleted);
      return run === undefined || !wasKilled(run);
    },
  };
}

function waitForPodEnd(
  { pod }: PodState,
  { lifecycle, describe }: PodNodeOptions,
  hasEnded: () => boolean,
): Promise<void> {
  const graceMs = 1000 * (pod.spec.terminationGracePeriodSeconds ?? 30);
  return lifecycle.waitUntil(hasEnded, {
    expected: `pod/${pod.metadata.name} to terminate`,
    timeoutMs: graceMs + terminationMarginMs,
    describe,
  });
}
