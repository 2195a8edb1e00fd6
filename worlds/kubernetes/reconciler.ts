/*
 * Takes each pod of one node through its life, whatever caused its creation: connects to the sidecar,
 * applies the current link faults, opens the gate unless the node must stay down, and keeps the
 * client ports in step with the node.
 */
import { isIPv4 } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import type { NodeId } from '../../core/cluster/node-id.ts';
import type { ClientPorts } from './client-ports.ts';
import type { Deployment } from './deployment.ts';
import { type Version, getVersion, sidecarName } from './instrument.ts';
import type { Kubectl } from './kubectl.ts';
import type { Lifecycle } from './lifecycle.ts';
import type { Workload } from './manifest.ts';
import type { PodEnd, PodNetwork } from './network.ts';
import { type Pod, isContainerRunning, isTerminating } from './resources.ts';
import { getScriptTimeoutMs } from '../links/shell.ts';
import { type Sidecar, connectToSidecar } from './sidecar.ts';

/** What is known about one pod. */
export interface PodState {
  /** The latest version from the watch. */
  pod: Pod;
  isDeleted: boolean;
  /** Set as soon as dtest asks for the deletion, before the watch shows it. */
  isDeletionRequested: boolean;
  /** Set when dtest has begun to kill its processes. */
  isKilled: boolean;
  /** Set when the gate is opened. Until then, no container of the system has started. */
  sidecar?: Sidecar;
  /** Whether the node has accepted a connection in this pod. */
  hasListened: boolean;
}

/** The desired and the observed state of one node. */
export interface NodeState {
  readonly id: NodeId;
  readonly workload: Workload;
  /** In a Deployment, it changes with each pod, and is empty before the first. */
  podName: string;
  /** Whether new pods must wait at the gate. */
  isHeld: boolean;
  version: Version;
  /** Its latest pod. */
  current?: PodState;
  /** Absent if clients connect to the pod's own address. */
  readonly clientPorts?: ClientPorts | undefined;
}

export interface NodeContext {
  readonly kubectl: Kubectl;
  readonly lifecycle: Lifecycle;
  readonly deployment: Deployment;
  readonly network: PodNetwork;
  /** The `startTimeoutMs` of the system file. */
  readonly startTimeoutMs: number | undefined;
  /** Called with the IP address of each new pod, before the node starts in it. */
  readonly onAddress: (node: NodeState, address: string) => void;
}

const pollIntervalMs = 50;
/** The watch may report a deletion later than its effects are noticed. */
const watchDelayMs = 5000;

/** Records a change that the watch has reported. */
export function updatePodState(node: NodeState, pod: Pod, isDeleted: boolean): void {
  const { current } = node;
  if (current !== undefined && current.pod.metadata.uid === pod.metadata.uid) {
    current.pod = pod;
    current.isDeleted = isDeleted;
  } else if (!isDeleted) {
    if (current !== undefined) current.isDeleted = true;
    node.current = {
      pod,
      isDeleted,
      isDeletionRequested: false,
      isKilled: false,
      hasListened: false,
    };
  }
}

/** Whether the pod has been deleted or is about to be. */
export function isLeaving(state: PodState): boolean {
  return state.isDeleted || state.isDeletionRequested || isTerminating(state.pod);
}

/** Starts the deletion of a pod. By default, it has the grace period of its manifest. */
export async function deletePod(
  kubectl: Kubectl,
  state: PodState,
  graceSeconds?: number,
): Promise<void> {
  if (state.isDeleted) return;
  const { name, uid } = state.pod.metadata;
  state.isDeletionRequested = true;
  // Unlike `kubectl delete pod`, this cannot hit a successor of the same name.
  const input = JSON.stringify({ preconditions: { uid }, gracePeriodSeconds: graceSeconds });
  const path = `/api/v1/namespaces/${kubectl.namespace}/pods/${name}`;
  await kubectl
    .run(['delete', '--raw', path, '--filename=-'], { input })
    .catch((error: unknown) => {
      if (!/\((?:NotFound|Conflict)\)/.test(String(error))) throw error;
    });
}

/** Reconciles the node's pods one after another. Rejects when the cluster fails or ends. */
export async function reconcileNode(node: NodeState, context: NodeContext): Promise<never> {
  const { lifecycle } = context;
  const isNew = (state: PodState | undefined): boolean =>
    state?.pod.status.podIP !== undefined &&
    !isLeaving(state) &&
    isContainerRunning(state.pod, sidecarName);
  for (;;) {
    await lifecycle.waitUntil(() => isNew(node.current));
    const state = node.current;
    if (state === undefined) continue;
    try {
      await reconcilePod(node, state, context);
    } catch (error) {
      // Anything may fail in a pod that is being deleted.
      const deadline = { expected: 'a deletion', timeoutMs: watchDelayMs };
      await lifecycle
        .waitUntil(() => isLeaving(state), deadline)
        .catch(() => {
          throw error;
        });
    }
  }
}

/** Resolves when the pod is gone. */
async function reconcilePod(node: NodeState, state: PodState, context: NodeContext): Promise<void> {
  const { lifecycle, deployment, network } = context;
  const address = state.pod.status.podIP ?? '';
  if (!isIPv4(address)) {
    throw new Error(
      `expected pod/${node.podName} to have an IPv4 address, got ${address}; dtest does not support IPv6 clusters`,
    );
  }
  const sidecar = await connectToSidecar(
    state.pod.metadata.name,
    lifecycle,
    getScriptTimeoutMs(context),
  );
  const isGone = (): boolean => state.isDeleted || !sidecar.shell.alive();
  try {
    context.onAddress(node, address);
    await network.addPod({
      id: node.id,
      address,
      shell: sidecar.shell,
      ...describeClientPorts(node),
      isGone,
      isTerminating: () => isLeaving(state),
    });
    await lifecycle.waitUntil(() => !node.isHeld || isLeaving(state) || isGone());
    if (isLeaving(state)) return;
    if (getVersion(state.pod) !== node.version) {
      await deployment.setVersion(node.version);
      await deletePod(context.kubectl, state, 1);
      return;
    }
    state.sidecar = sidecar;
    await sidecar.openGate();
    while (!isGone()) {
      await reconcileClientPorts(node, state);
      await sleep(pollIntervalMs, undefined, { signal: lifecycle.signal });
    }
    const errors = await Promise.race([sidecar.ended, sleep(pollIntervalMs, '')]);
    throw new Error(
      `the connection to the sidecar of pod/${node.podName} ended${errors && `: ${errors}`}`,
    );
  } finally {
    // Another pod may get this address next.
    node.clientPorts?.reset();
    sidecar.shell.close();
  }
}

function describeClientPorts({ clientPorts, workload }: NodeState): Pick<PodEnd, 'forClients'> {
  const [at] = Object.values(clientPorts?.addresses ?? {});
  return at === undefined
    ? {}
    : { forClients: { at, ports: workload.ports.map(({ port }) => port) } };
}

async function reconcileClientPorts(
  { clientPorts, workload }: NodeState,
  state: PodState,
): Promise<void> {
  const isUp = (): boolean =>
    !state.isKilled && isContainerRunning(state.pod, workload.container.name);
  if (!isUp()) {
    clientPorts?.close();
    return;
  }
  if (clientPorts?.isOpen() ?? state.hasListened) return;
  const address = state.pod.status.podIP ?? '';
  const isListening =
    workload.role?.listens === false ||
    (await state.sidecar?.isListening(address, workload.ports[0]?.port ?? 0));
  if (isListening !== true || !isUp()) return;
  await clientPorts?.open(address);
  state.hasListened = true;
}
