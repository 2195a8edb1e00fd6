/* Deploys a system into a new namespace, and assembles its cluster. */
import { mkdtempDisposableSync } from 'node:fs';
import { join } from 'node:path';
import { type Address, type Cluster, type Node, healthyLinks } from '../../core/cluster/cluster.ts';
import type { JsonObject } from '../../core/json.ts';
import type { KubernetesDeployment } from '../../core/system/kubernetes.ts';
import { messageOf } from '../../core/message-of.ts';
import type { PortSpec } from '../../core/system/system.ts';
import type { WorldOptions } from '../../core/cluster/world.ts';
import { openClusters } from '../existing/open-clusters.ts';
import { reservePorts } from '../local/ports.ts';
import { saveLogsOfFailedStart } from '../shared/failed-start.ts';
import { describeBudgets } from './budgets.ts';
import { type ClientPorts, createClientPorts } from './client-ports.ts';
import { createContainerHistory } from './container-history.ts';
import { type Deployment, prepareDeployment } from './deployment.ts';
import { assertReachable } from './direct-access.ts';
import { openEntry } from './entry.ts';
import { type HelperImage, relayName } from './instrument.ts';
import { type Kubectl, createKubectl } from './kubectl.ts';
import { type Lifecycle, createLifecycle } from './lifecycle.ts';
import { describeDataLoss, losesDataWithPod } from './manifest.ts';
import { createNamespace, createNamespaceName, deleteNamespace } from './namespace.ts';
import { type NamespaceState, type WatchedNode, watchNamespace } from './namespace-state.ts';
import { createPodNetwork } from './network.ts';
import { createPodNode, createVersionControl } from './node.ts';
import { formatObject } from './objects.ts';
import { type NodeContext, type NodeState, reconcileNode } from './reconciler.ts';
import { type Relay, createRelay, getRelayCommand } from './relay.ts';
import { isContainerRunning, listContainerStatuses } from './resources.ts';
import { rollOut } from './rollout.ts';

export interface ClusterOptions {
  readonly context: string;
  readonly helper: HelperImage;
  readonly source: KubernetesDeployment;
  readonly run: WorldOptions;
}

/** Sidecar containers, which the gate relies on, are enabled by default since this version. */
const minMinorVersion = 29;
const relayTimeoutMs = 300_000;

/** Starts a cluster. A failed start leaves nothing behind. */
export async function startCluster(options: ClusterOptions): Promise<Cluster> {
  const { run } = options;
  const kubectl = createKubectl(options.context, createNamespaceName());
  run.onProgress?.('checking the manifest');
  const deployment = await prepareDeployment({ ...options, kubectl });
  const serverVersion = await readServerVersion(kubectl);
  run.signal?.throwIfAborted();
  for (const warning of listWarnings(deployment, run)) run.onWarning?.(warning);

  let isStarted = false;
  const lifecycle = createLifecycle(kubectl, (error) => {
    if (isStarted) run.onControlLost?.(messageOf(error));
  });
  const resources = new AsyncDisposableStack();
  let disposal: Promise<void> | undefined;
  const dispose = async (): Promise<void> => {
    lifecycle.end();
    try {
      await resources.disposeAsync();
    } finally {
      openClusters.delete(handle);
    }
  };
  const handle = { [Symbol.asyncDispose]: () => (disposal ??= dispose()) };
  openClusters.add(handle);
  const interrupt = (): void => lifecycle.fail(run.signal?.reason);
  run.signal?.addEventListener('abort', interrupt);
  try {
    run.onProgress?.(`creating the namespace ${kubectl.namespace}`);
    const creation = createNamespace(kubectl, run);
    resources.defer(async () => {
      await Promise.allSettled([creation]);
      if (!(run.keep && isStarted)) await removeNamespace(kubectl, run);
    });
    await creation;
    const cluster = await deploy({ ...options, kubectl, lifecycle, deployment, resources });
    isStarted = true;
    return { ...cluster, facts: { kubernetes: serverVersion, ...cluster.facts }, ...handle };
  } catch (error) {
    await handle[Symbol.asyncDispose]();
    throw error;
  } finally {
    run.signal?.removeEventListener('abort', interrupt);
  }
}

/** Returns the cluster's version, such as `v1.34.3`. Throws if it is too old. */
export async function readServerVersion(kubectl: Kubectl): Promise<string> {
  const { gitVersion } = JSON.parse(await kubectl.run(['get', '--raw', '/version'])) as {
    readonly gitVersion: string;
  };
  if (Number(/^v1\.(\d+)/.exec(gitVersion)?.[1]) < minMinorVersion) {
    throw new Error(
      `expected Kubernetes 1.${minMinorVersion} or newer, which has sidecar containers, got ${gitVersion}`,
    );
  }
  return gitVersion;
}

/** A cluster that has become unreachable must not cost the run its verdict or its real error. */
async function removeNamespace(kubectl: Kubectl, { onWarning }: WorldOptions): Promise<void> {
  await deleteNamespace(kubectl).catch((error: unknown) => {
    onWarning?.(
      `the namespace ${kubectl.namespace} could not be deleted (${messageOf(error)}); run dtest clean --context ${kubectl.context}`,
    );
  });
}

interface StartContext extends ClusterOptions {
  readonly kubectl: Kubectl;
  readonly lifecycle: Lifecycle;
  readonly deployment: Deployment;
  readonly resources: AsyncDisposableStack;
}

async function deploy(start: StartContext): Promise<Omit<Cluster, typeof Symbol.asyncDispose>> {
  const { kubectl, lifecycle, deployment, run } = start;
  const network = createPodNetwork(lifecycle);
  const context: NodeContext = {
    kubectl,
    lifecycle,
    deployment,
    network,
    startTimeoutMs: run.system.traits.startTimeoutMs,
    onAddress: (node, address) => announcePod(node, address, start),
  };
  let relay: Relay | undefined;
  const createPorts = (ports: readonly PortSpec[]): Promise<ClientPorts | undefined> =>
    reserveClientPorts(ports, { forward: (...args) => relay?.forward(...args) }, start);
  const watched = await createNodeStates(start, createPorts);
  const { entry } = deployment.manifest;
  const entryPorts = entry && (await createPorts(entry.ports));
  const namespace = await watchNamespace(watched, context);
  for (const { state } of watched) reconcileNode(state, context).catch(lifecycle.fail);
  try {
    await rollOut(watched, { ...context, namespace, onProgress: run.onProgress });
  } catch (error) {
    const started = watched.map(({ state, history }) => ({
      id: state.id,
      logs: () => history.readLogs(),
    }));
    await saveLogsOfFailedStart(started, run);
    throw error;
  }
  if (run.directClients !== true) relay = await connectToRelay(namespace, lifecycle);
  if (run.upgrade !== undefined) await deployment.assertUpgradeAccepted();
  if (run.linkFaults) await network.apply(healthyLinks);
  if (run.linkImpairments === true) await network.impair([]);

  const createNode = async ({ state, history }: WatchedNode): Promise<Node> => ({
    ...createPodNode({
      ...context,
      state,
      history,
      describe: () => namespace.describeNode(state),
    }),
    ...(run.upgrade === undefined ? {} : createVersionControl(state)),
    addresses: state.clientPorts?.addresses ?? (await findPodAddresses(state)),
  });
  const nodes = watched.map(({ state }) => state);
  return {
    world: 'kubernetes',
    nodes: await Promise.all(watched.map(createNode)),
    network,
    ...findRestrictions(start),
    ...(entry === undefined || entryPorts === undefined
      ? {}
      : {
          openEntry: () =>
            openEntry(entry, { ...context, namespace, nodes, clientPorts: entryPorts }),
        }),
    listKubeletRestarts: () => watched.flatMap(({ history }) => history.listRestarts()),
    listDisruptionBudgets: () =>
      describeBudgets(deployment.manifest.others, namespace.podLabels, nodes),
    facts: {
      ...describeDeployment(watched, start),
      ...(run.linkFaults ? { links: await network.mechanism() } : {}),
      ...(run.linkImpairments === true ? { flaws: await network.impairmentMechanisms() } : {}),
    },
  };
}

/** Returns undefined if clients connect to the pods' own addresses. */
async function reserveClientPorts(
  ports: readonly PortSpec[],
  relay: Pick<Relay, 'forward'>,
  { run, resources }: StartContext,
): Promise<ClientPorts | undefined> {
  if (run.directClients === true) return undefined;
  const reserved = resources.use(await reservePorts(ports.length));
  const clientPorts = createClientPorts(relay, ports, reserved.ports);
  resources.defer(() => clientPorts.reset());
  return clientPorts;
}

/** Returns the nodes of all workloads, in the order of their IDs. */
async function createNodeStates(
  { run, lifecycle, deployment, resources }: StartContext,
  createPorts: (ports: readonly PortSpec[]) => Promise<ClientPorts | undefined>,
): Promise<WatchedNode[]> {
  const logs = resources.use(mkdtempDisposableSync(join(run.workDir, 'pod-logs-')));
  const watched: WatchedNode[] = [];
  for (const workload of deployment.manifest.workloads) {
    for (const [index, id] of workload.nodes.entries()) {
      watched[run.nodes.indexOf(id)] = {
        state: {
          id,
          workload,
          podName: workload.podNames[index] ?? '',
          isHeld: false,
          version: 'original',
          clientPorts: await createPorts(workload.ports),
        },
        history: createContainerHistory(workload.container.name, lifecycle, join(logs.path, id)),
      };
    }
  }
  return watched;
}

/** Tells the system's client the names under which nodes refer to a pod, as in redirects. */
function announcePod(
  { id, podName, workload: { object, ports } }: NodeState,
  address: string,
  { source, kubectl }: StartContext,
): void {
  const { serviceName } = object.spec;
  const host = serviceName ? `${podName}.${serviceName}.${kubectl.namespace}.svc` : address;
  source.learnPod({ id, name: podName, address, host, ports });
}

async function connectToRelay(namespace: NamespaceState, lifecycle: Lifecycle): Promise<Relay> {
  const deadline = {
    expected: 'the relay to start',
    timeoutMs: relayTimeoutMs,
    describe: () => namespace.describePod(relayName),
  };
  await lifecycle.waitUntil(() => {
    const pod = namespace.getPod(relayName);
    return pod !== undefined && isContainerRunning(pod, relayName);
  }, deadline);
  const child = lifecycle.spawn([
    'exec',
    '-i',
    relayName,
    '-c',
    relayName,
    '--',
    ...getRelayCommand(),
  ]);
  void child.ended.then((errors) => {
    lifecycle.fail(new Error(`the connection to pod/${relayName} ended${errors && `: ${errors}`}`));
  });
  const relay = createRelay(child.stdin, child.stdout);
  await lifecycle.waitUntil(() => relay.isReady(), deadline);
  return relay;
}

async function findPodAddresses({
  current,
  workload: { ports, role },
}: NodeState): Promise<Record<string, Address>> {
  const host = current?.pod.status.podIP ?? '';
  const shell = current?.sidecar?.shell;
  if (shell === undefined) throw new Error('expected a running pod, but it has been replaced');
  if (role?.listens !== false) await assertReachable({ host, port: ports[0]?.port ?? 0 }, shell);
  return Object.fromEntries(ports.map(({ name, port }) => [name, { host, port }]));
}

function findRestrictions({
  run,
  deployment,
}: StartContext): Pick<Cluster, 'restartObstacle' | 'deletionObstacle'> {
  if (run.directClients === true) {
    const unsupportedReason =
      'it replaces a pod, and the clients of a benchmark cannot follow the pod to its new address';
    return { restartObstacle: unsupportedReason, deletionObstacle: unsupportedReason };
  }
  const fragile = deployment.manifest.workloads.find(
    (workload) => losesDataWithPod(workload) && workload.role?.hasFaults !== false,
  );
  if (fragile === undefined) return {};
  return {
    restartObstacle:
      `it replaces a pod, which would erase the node's data because ` +
      `${formatObject(fragile.object)} mounts only volumes that end with their pod, ` +
      'such as an emptyDir; add a persistent volume, give its role `kind: ' +
      `'replicas'\` if it is stateless, or use --nemesis partition,pause`,
  };
}

function listWarnings({ manifest: { workloads, entry } }: Deployment, run: WorldOptions): string[] {
  if (run.directClients === true) {
    return entry === undefined
      ? []
      : [`a benchmark connects to each pod, and not to ${formatObject(entry.service)}`];
  }
  return workloads.flatMap((workload) => describeDataLoss(workload) ?? []);
}

function describeDeployment(
  nodes: readonly WatchedNode[],
  { kubectl, deployment, helper, run }: StartContext,
): JsonObject {
  const { entry } = deployment.manifest;
  const { workload, current } = nodes[0]?.state ?? {};
  const container = workload?.container;
  const pod = current?.pod;
  const status = pod && listContainerStatuses(pod).find(({ name }) => name === container?.name);
  const { context, namespace } = kubectl;
  const kept = nodes.map(({ state }) => [state.id, { namespace, pod: state.podName }] as const);
  return {
    context,
    namespace,
    pods: Object.fromEntries(nodes.map(({ state }) => [state.id, state.podName])),
    images: {
      helper: { reference: helper.image },
      system: { reference: container?.image ?? '', id: status?.imageID ?? '' },
    },
    reach: run.directClients === true ? 'pod addresses' : 'relay',
    ...(entry === undefined || run.directClients === true
      ? {}
      : { entry: formatObject(entry.service) }),
    ...(run.keep ? { kept: Object.fromEntries(kept) } : {}),
  };
}
