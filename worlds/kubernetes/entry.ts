/* Connects clients to a Service, so that Kubernetes chooses the pod and honors its readiness probe. */
import { setTimeout as sleep } from 'node:timers/promises';
import { createBalancerNode } from '../../core/cluster/balancer-node.ts';
import type { Node } from '../../core/cluster/cluster.ts';
import type { ClientPorts } from './client-ports.ts';
import { relayName } from './instrument.ts';
import type { Entry } from './manifest.ts';
import type { NamespaceState } from './namespace-state.ts';
import { formatObject } from './objects.ts';
import { type NodeContext, type NodeState, isLeaving } from './reconciler.ts';
import { hasCondition } from './resources.ts';
import { selectsWorkload } from './workloads.ts';

export interface EntryContext extends Pick<
  NodeContext,
  'kubectl' | 'lifecycle' | 'startTimeoutMs'
> {
  readonly namespace: NamespaceState;
  readonly nodes: readonly NodeState[];
  readonly clientPorts: ClientPorts;
}

const allReadyTimeoutMs = 15_000;
const minReadyTimeoutMs = 120_000;
const routingTimeoutSeconds = 20;
const pollIntervalMs = 100;

/** Resolves when all pods behind the Service are ready, and the relay reaches one through it. */
export async function openEntry({ service, ports }: Entry, context: EntryContext): Promise<Node> {
  const { kubectl, lifecycle, namespace, clientPorts } = context;
  const name = formatObject(service);
  const backends = context.nodes.filter(({ workload }) =>
    selectsWorkload(service, workload.object),
  );
  const isEndpoint = ({ current }: NodeState): boolean =>
    current !== undefined &&
    !isLeaving(current) &&
    (service.spec?.publishNotReadyAddresses === true || hasCondition(current.pod, 'Ready'));
  // Connections persist, so a pod that became ready later would get none. A standby is never ready.
  await lifecycle
    .waitUntil(() => backends.every(isEndpoint), {
      expected: 'ready pods',
      timeoutMs: allReadyTimeoutMs,
    })
    .catch(() => undefined);
  await lifecycle.waitUntil(() => backends.some(isEndpoint), {
    expected: `a ready pod behind ${name}`,
    timeoutMs: Math.max(minReadyTimeoutMs, context.startTimeoutMs ?? 0),
    describe: () => backends.map((node) => namespace.describeNode(node)).join('; '),
  });
  const address = (await kubectl.run(['get', name, '--output=jsonpath={.spec.clusterIP}'])).trim();
  // The rules of a Service follow the readiness of its pods with a delay.
  const probe = `until timeout 1 bash -c ': < /dev/tcp/$0/$1' "$0" "$1" 2> /dev/null; do (( SECONDS < ${routingTimeoutSeconds} )) || exit 1; sleep 0.2; done`;
  const port = String(ports[0]?.port);
  await kubectl
    .run(['exec', relayName, '--', 'bash', '-c', probe, address, port])
    .catch((cause: unknown) => {
      throw new Error(
        `expected ${name} to accept a connection at ${address}:${port} within ${routingTimeoutSeconds} s, but it did not; check the cluster's kube-proxy, or remove \`kubernetes.entry\``,
        { cause },
      );
    });
  await clientPorts.open(address);
  // A Service without endpoints refuses connections, so that an operation certainly fails.
  const follow = async (): Promise<never> => {
    for (;;) {
      await sleep(pollIntervalMs, undefined, { signal: lifecycle.signal });
      if (!backends.some(isEndpoint)) clientPorts.close();
      else if (!clientPorts.isOpen()) await clientPorts.open(address);
    }
  };
  follow().catch(lifecycle.fail);
  return createBalancerNode(clientPorts.addresses);
}
