import type { Address } from '../../../core/cluster/cluster.ts';
import { probePort } from '../../links/link-rules.ts';
import { loopback } from '../ports.ts';
import type { Addressing } from './layout.ts';
import { type Listener, type Port, isOnLoopback, isSamePort } from './listeners.ts';

/** A node's namespace at one moment. */
export interface NodeSockets {
  readonly address: string;
  /** Maps each declared port to its number on the host, which differs if it is privileged. */
  readonly declared: ReadonlyMap<number, number>;
  readonly listeners: readonly Listener[];
}

export interface ClusterSockets {
  readonly addressing: Addressing;
  readonly hub: string;
  readonly nodes: readonly NodeSockets[];
  /** The listeners of other programs on the host. */
  readonly hostListeners: readonly Listener[];
  /** The host's own IPv4 addresses, which a node may advertise in place of 127.0.0.1. */
  readonly hostAddresses: readonly string[];
}

/** A socket on the host that forwards to a node. */
export interface PublishedPort extends Listener {
  readonly target: Address;
}

export interface Forwarding {
  /** The NAT rules of each node, in the order of the nodes. */
  readonly rules: readonly (readonly string[])[];
  /** The UDP ports that have a rule only while they are open. */
  readonly undeclaredUdpPorts: readonly number[];
  readonly published: readonly PublishedPort[];
}

/** The loopback addresses that people configure. Cluster subnets are outside this range. */
const usualLoopback = '127.0.0.0/16';
const firstEphemeralPort = 32_768;

/** Whether an unconnected UDP socket belongs to a client. Such sockets come and go. */
export function isClientSocket({ protocol, port }: Port): boolean {
  return protocol === 'udp' && port >= firstEphemeralPort;
}

/**
 * Decides where each port leads, so that separate namespaces behave like one machine: the host
 * reaches every port on which a node listens, and `localhost` in a node reaches the host's servers.
 * A port is published only while its node listens, so a connection to a dead node is refused.
 */
export function planForwarding(cluster: ClusterSockets): Forwarding {
  return {
    rules: cluster.nodes.map((node) => [
      ':DTEST-IN - [0:0]',
      ':DTEST-OUT - [0:0]',
      ...listInboundRules(node, cluster),
      ...listPeerRules(node, cluster),
      ...listHostRules(node, cluster),
      ...listHoldRules(node, cluster),
    ]),
    undeclaredUdpPorts: (cluster.addressing === 'loopback' ? cluster.nodes : []).flatMap((node) =>
      listServedPorts(node, cluster)
        .filter(({ protocol, port }) => protocol === 'udp' && !node.declared.has(port))
        .map(({ port }) => port),
    ),
    published: cluster.nodes.flatMap((node) =>
      listServedPorts(node, cluster).map(({ protocol, port }) => ({
        protocol,
        host: cluster.addressing === 'loopback' ? loopback : node.address,
        port: node.declared.get(port) ?? port,
        target: { host: node.address, port },
      })),
    ),
  };
}

/** Lists the ports on which a node listens and that lead to it alone. */
function listServedPorts(node: NodeSockets, cluster: ClusterSockets): readonly Port[] {
  const rivals = [
    ...cluster.hostListeners,
    ...cluster.nodes.filter((other) => other !== node).flatMap(({ listeners }) => listeners),
  ];
  const isServed = (listener: Listener): boolean => {
    if (node.declared.has(listener.port)) return true;
    if (isClientSocket(listener)) return false;
    return cluster.addressing === 'per-node' || !rivals.some((each) => isSamePort(each, listener));
  };
  return removeDuplicates(node.listeners.filter(isServed));
}

/** Delivers what arrives at a node's address to servers that are bound to 127.0.0.1. */
function listInboundRules(node: NodeSockets, { addressing }: ClusterSockets): string[] {
  const toLoopback = `-j DNAT --to-destination ${loopback}`;
  if (addressing === 'loopback') {
    return ['tcp', 'udp'].map(
      (protocol) => `-A DTEST-IN -p ${protocol} ! --dport ${probePort} ${toLoopback}`,
    );
  }
  const isReachable = (port: Port): boolean =>
    node.listeners.some((each) => each.host === node.address && isSamePort(each, port));
  return node.listeners
    .filter((listener) => listener.host === loopback && !isReachable(listener))
    .map((listener) => `-A DTEST-IN ${matchPort(listener)} ${toLoopback}`);
}

/** Sends what a node addresses to a peer's port on 127.0.0.1 over the link to that peer. */
function listPeerRules(node: NodeSockets, cluster: ClusterSockets): string[] {
  if (cluster.addressing !== 'loopback') return [];
  const thisMachine = [usualLoopback, ...cluster.hostAddresses].join(',');
  return cluster.nodes.flatMap((owner) => {
    const ports = removeDuplicates([
      ...listDeclaredPorts(owner),
      ...listServedPorts(owner, cluster),
    ]);
    const destination = owner === node ? loopback : owner.address;
    const matched = owner === node ? cluster.hostAddresses.join(',') : thisMachine;
    if (matched === '') return [];
    return ports.map(
      (port) =>
        `-A DTEST-OUT -d ${matched} ${matchPort(port)} -j DNAT --to-destination ${destination}`,
    );
  });
}

/** Sends connections to the host's servers on `localhost` through the hub, unless the node has that port. */
function listHostRules(node: NodeSockets, { hostListeners, hub }: ClusterSockets): string[] {
  const own = [...listDeclaredPorts(node), ...node.listeners];
  const servers = hostListeners.filter((each) => each.protocol === 'tcp' && isOnLoopback(each));
  return removeDuplicates(servers)
    .filter((server) => !own.some((port) => isSamePort(port, server)))
    .map(
      (server) =>
        `-A DTEST-OUT -d ${usualLoopback} ${matchPort(server)} -j DNAT --to-destination ${hub}`,
    );
}

/** Holds what no earlier rule has matched and is not for the node itself, since its port may have just been opened. */
function listHoldRules(node: NodeSockets, cluster: ClusterSockets): string[] {
  const own = removeDuplicates(node.listeners.filter((each) => !isClientSocket(each)));
  const hold = (prefix: string): string[] => [
    ...own.map((port) => `${prefix} ${matchPort(port)} -j RETURN`),
    `${prefix} -p tcp -j DTEST-HOLD`,
    `${prefix} -p udp --dport 1:${firstEphemeralPort - 1} -j DTEST-HOLD`,
  ];
  // The host's own addresses also lead to its servers, without a rule. Servers on loopback are left
  // out: they include the nodes of other runs, whose every restart would rewrite these rules.
  const hostServers = removeDuplicates(
    cluster.hostListeners.filter((each) => !isClientSocket(each) && !each.host.startsWith('127.')),
  );
  return [
    ...hostServers.map((port) => `-A DTEST-OUT ! -d ${usualLoopback} ${matchPort(port)} -j RETURN`),
    ...hold(`-A DTEST-OUT -d ${[usualLoopback, ...cluster.hostAddresses].join(',')}`),
    ...(cluster.addressing === 'per-node' ? hold('-A DTEST-IN') : []),
  ];
}

function listDeclaredPorts({ declared }: NodeSockets): Port[] {
  return [...declared.keys()].flatMap((port): Port[] => [
    { protocol: 'tcp', port },
    { protocol: 'udp', port },
  ]);
}

function matchPort({ protocol, port }: Port): string {
  return `-p ${protocol} --dport ${port}`;
}

function removeDuplicates(ports: readonly Port[]): Port[] {
  return [...new Map(ports.map((port) => [matchPort(port), port])).values()];
}
