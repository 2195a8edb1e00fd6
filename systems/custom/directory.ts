import type { Address, Node } from '../../core/cluster/cluster.ts';
import type { KnownNode } from '../../core/cluster/known-node.ts';
import type { PodIdentity } from '../../core/system/kubernetes.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import type { Role } from '../../core/system/roles.ts';
import type { NodeConfig } from '../../core/system/system.ts';
import type { NodeNames } from './node-names.ts';
import { toPeer } from './nodes.ts';
import type { ClusterPeer, Endpoint, NamedNode, Peer } from './peer.ts';
import type { Tls } from './tls.ts';
import type { Transport } from './transport.ts';

/** Knows the names, roles and addresses of a custom system's nodes, and describes them to user code. */
export interface Directory {
  /** Records the addresses of a node that is about to start, as it and its peers use them. */
  learnConfig(config: NodeConfig): void;
  /** Records the names and addresses of a node's pod. */
  learnPod(pod: PodIdentity): void;
  /** Records the nodes of a cluster that has started. */
  learnCluster(nodes: readonly Node[]): void;
  /** Lists the names and addresses that it has learned, for the directory of another thread. */
  listKnownNodes(): readonly KnownNode[];
  /** Records the result of another directory's `listKnownNodes`. */
  learnKnownNodes(known: readonly KnownNode[]): void;
  /** Adds what the definition says about a node: its name, its role and the scheme of its URL. */
  readonly complete: <Given extends Peer>(peer: Given) => Given & NamedNode;
  /** Describes a node by the address at which dtest reaches it. */
  readonly describe: (node: Node) => NamedNode;
  /** Lists all nodes of a node's cluster. */
  readonly listCluster: (node: Node) => readonly Node[];
  /** Describes all nodes of a node's cluster. */
  describeCluster(node: Node): readonly (NamedNode & ClusterPeer)[];
  /** Returns the address at which the other nodes reach a node. */
  getInternalEndpoint(node: Node): Endpoint;
  /** Returns the transport for requests that start at a node. */
  getTransport(node: Node): Transport;
}

export interface DirectoryOptions {
  readonly names: NodeNames;
  /** The Compose services or the keys of `addresses`, by node. Empty if there are none. */
  readonly declaredNames: ReadonlyMap<NodeId, string>;
  readonly roles: readonly Role[] | undefined;
  /** Loads the TLS configuration. Undefined if the system does not use TLS. */
  readonly getTls: (() => Tls) | undefined;
}

export function createDirectory(options: DirectoryOptions): Directory {
  const { names, declaredNames, roles, getTls } = options;
  const clusters = new WeakMap<Node, readonly Node[]>();
  const internalAddresses = new Map<NodeId, Readonly<Record<string, Address>>>();
  const podNames = new Map<NodeId, string>();
  let latestCluster: readonly Node[] = [];
  // A load balancer is not part of any cluster, and stands in front of the latest one.
  const getCluster = (node: Node): readonly Node[] =>
    clusters.get(node) ?? (node.isBalancer === true ? latestCluster : [node]);

  const complete: Directory['complete'] = (peer) => {
    const role = roles?.find(({ nodes }) => nodes.includes(peer.id));
    return {
      ...peer,
      name: podNames.get(peer.id) ?? declaredNames.get(peer.id) ?? peer.id,
      url: `${getTls === undefined ? 'http' : 'https'}://${peer.address}`,
      ...(role === undefined ? {} : { role: role.name }),
    };
  };
  const describe = (node: Node): NamedNode => {
    const ids = (clusters.get(node) ?? [node]).map(({ id }) => id);
    return complete(toPeer(node.id, node.addresses, ids));
  };
  const getInternalEndpoint = ({ id, addresses }: Node): Endpoint => {
    const peer = complete(toPeer(id, internalAddresses.get(id) ?? addresses));
    const { host, port, ports, address, url } = peer;
    return { host, port, ports, address, url };
  };
  const findNode = (cluster: readonly Node[], address: Address): Peer | undefined => {
    const found = names.findByAddress(address);
    const node = cluster.find(({ id }) => id === found?.id);
    if (node === undefined) return undefined;
    return { ...describe(node), ...node.addresses[found?.portName ?? ''] };
  };

  return {
    learnConfig({ id, host, listen, peers }) {
      const own = Object.entries(listen).map(([name, { port }]) => [name, { host, port }] as const);
      const all = { ...peers, [id]: Object.fromEntries(own) };
      internalAddresses.set(id, Object.fromEntries(own));
      names.learn(Object.entries(all).map(([each, addresses]) => ({ id: each, addresses })));
    },
    learnPod({ id, name, address, host, ports }) {
      const listAt = (at: string): Record<string, Address> =>
        Object.fromEntries(ports.map((each) => [each.name, { host: at, port: each.port }]));
      podNames.set(id, name);
      internalAddresses.set(id, listAt(host));
      names.learn([
        { id, address: name, addresses: listAt(host) },
        { id, address, addresses: listAt(address) },
      ]);
    },
    learnCluster(nodes) {
      for (const node of nodes) clusters.set(node, nodes);
      latestCluster = nodes;
      names.learn(nodes);
    },
    listKnownNodes: () => [
      ...names.list(),
      ...[...internalAddresses].map(([id, addresses]) => ({ id, addresses, isInternal: true })),
    ],
    learnKnownNodes(known) {
      for (const node of known) {
        if (node.isInternal === true) internalAddresses.set(node.id, node.addresses ?? {});
        else names.learn([node]);
      }
    },
    complete,
    describe,
    listCluster: getCluster,
    describeCluster: (node) =>
      getCluster(node).map((each) => ({ ...describe(each), internal: getInternalEndpoint(each) })),
    getInternalEndpoint,
    getTransport: (node) => ({
      tls: getTls?.(),
      virtualNetwork: node.virtualNetwork,
      workspace: node.workspace,
      findNode: (address) => findNode(getCluster(node), address),
    }),
  };
}
