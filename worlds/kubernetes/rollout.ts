/* The first start of the nodes. */
import { ExitedAtStart } from '../../core/cluster/incarnation.ts';
import type { WorldOptions } from '../../core/cluster/world.ts';
import { startsInOrder } from './deployment.ts';
import type { Workload } from './manifest.ts';
import type { NamespaceState, WatchedNode } from './namespace-state.ts';
import type { NodeContext } from './reconciler.ts';
import { hasCondition } from './resources.ts';

export interface RolloutContext extends NodeContext {
  readonly namespace: NamespaceState;
  readonly onProgress: WorldOptions['onProgress'];
}

/** Covers pulling a large image. */
const defaultStartTimeoutMs = 300_000;
/** Until then, warnings are normal: claims are still unbound, and probes fail. */
const slowStartMs = 20_000;
const progressIntervalMs = 500;

/**
 * Creates the objects, and resolves when every node accepts connections. Readiness is not required,
 * because some systems reach it only after their `setup`.
 */
export async function rollOut(
  nodes: readonly WatchedNode[],
  context: RolloutContext,
): Promise<void> {
  const { deployment } = context;
  const { workloads } = deployment.manifest;
  await deployment.create();
  await Promise.all(workloads.filter(startsInOrder).map((each) => scaleUp(each, nodes, context)));
  const ports = new Set(
    workloads.flatMap(({ role, ports }) => (role?.listens === false ? [] : ports[0]?.port)),
  );
  const goal = `accept connections on port ${[...ports].join(' or ')} of its IP address`;
  const isListening = ({ state }: WatchedNode): boolean =>
    state.clientPorts?.isOpen() ?? state.current?.hasListened === true;
  await waitForNodes(nodes, { goal, isDone: isListening }, context);
  for (const { history } of nodes) history.endDeployment();
}

/** The deployed StatefulSet is Parallel, so dtest adds each pod when its predecessor is ready. */
async function scaleUp(
  workload: Workload,
  nodes: readonly WatchedNode[],
  context: RolloutContext,
): Promise<void> {
  const isReady = ({ state }: WatchedNode): boolean => {
    const pod = context.namespace.getPod(state.podName);
    return pod !== undefined && hasCondition(pod, 'Ready');
  };
  const goal = 'be ready before the next pod is created (podManagementPolicy: OrderedReady)';
  const own = workload.nodes.flatMap((id) => nodes.filter(({ state }) => state.id === id));
  for (const [index, node] of own.slice(0, -1).entries()) {
    await waitForNodes([node], { goal, isDone: isReady }, context);
    await context.deployment.scale(workload, index + 2);
  }
}

async function waitForNodes(
  nodes: readonly WatchedNode[],
  { goal, isDone }: { readonly goal: string; readonly isDone: (node: WatchedNode) => boolean },
  { lifecycle, namespace, onProgress, startTimeoutMs = defaultStartTimeoutMs }: RolloutContext,
): Promise<void> {
  const describe = (): string => {
    const waiting = nodes.find((node) => !isDone(node));
    return waiting === undefined ? '' : namespace.describeNode(waiting.state);
  };
  const startMs = performance.now();
  const check = async (): Promise<void> => {
    const isSlow = performance.now() - startMs > slowStartMs;
    onProgress?.(`waiting for each pod to ${isSlow ? `${goal}; ${describe()}` : 'start'}`);
    for (const { history } of nodes) {
      const crashLoop = await history.findCrashLoop();
      if (crashLoop !== null) throw new ExitedAtStart(crashLoop);
    }
  };
  const timer = setInterval(() => void check().catch(lifecycle.fail), progressIntervalMs);
  try {
    const deadline = { expected: `each pod to ${goal}`, timeoutMs: startTimeoutMs, describe };
    await lifecycle.waitUntil(() => nodes.every(isDone), deadline);
  } finally {
    clearInterval(timer);
  }
}
