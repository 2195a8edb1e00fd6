import type { NodeId } from '../../../core/cluster/node-id.ts';
import { loopback } from '../ports.ts';
import { type NodeSockets, isClientSocket } from './forwarding.ts';
import { type Listener, isSamePort } from './listeners.ts';

/** What is known about a node after its start. */
export interface StartedNode extends NodeSockets {
  readonly id: NodeId;
  readonly log: string;
}

/** Erlang's port mapper. The first node on a machine starts it, and the others register there. */
const epmdPort = 4369;

const logSymptoms = [
  [
    /EADDRNOTAVAIL|can(?:not|'t) assign requested address/i,
    'binds to an address of the host that its network namespace lacks',
  ],
  [/^sudo: /m, 'uses sudo, which does not work in its network namespace'],
] as const;

/**
 * Looks for signs that nodes which were written to share one machine cannot work in separate
 * network namespaces. Returns the first as a clause, or null.
 */
export function findNamespaceProblem(
  nodes: readonly StartedNode[],
  hostListeners: readonly Listener[],
): string | null {
  for (const node of nodes) {
    const problem =
      describeEscape(node, hostListeners) ??
      describeUnreachablePort(node) ??
      logSymptoms.find(([pattern]) => pattern.test(node.log))?.[1];
    if (problem !== undefined) return `${node.id} ${problem}`;
  }
  return null;
}

/** Describes a node whose server runs on the host, where no fault of its namespace applies. */
function describeEscape(
  { declared, listeners }: NodeSockets,
  hostListeners: readonly Listener[],
): string | undefined {
  const escaped = hostListeners.find(
    (each) =>
      each.protocol === 'tcp' &&
      declared.has(each.port) &&
      !listeners.some((own) => isSamePort(own, each)),
  );
  return escaped && `listens on port ${escaped.port} outside its network namespace`;
}

function describeUnreachablePort({ address, listeners }: NodeSockets): string | undefined {
  if (listeners.some(({ port }) => port === epmdPort)) {
    return "needs Erlang's epmd, which network namespaces do not share";
  }
  const reachable = listeners.filter(({ host }) => ['*', loopback, address].includes(host));
  const unreachable = listeners.find(
    (each) => !isClientSocket(each) && !reachable.some((other) => isSamePort(other, each)),
  );
  return (
    unreachable &&
    `listens on port ${unreachable.port} of ${unreachable.host}, which other network namespaces cannot reach`
  );
}
