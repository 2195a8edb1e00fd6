import { isIP } from 'node:net';
import { type Address, formatAddress } from '../../core/cluster/cluster.ts';
import type { KnownNode } from '../../core/cluster/known-node.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';

/**
 * Resolves the IDs, addresses and URLs by which a service refers to its nodes. Peers may use
 * different addresses than clients.
 */
export interface NodeNames {
  learn(nodes: readonly KnownNode[]): void;
  /** Lists what it has learned, oldest first, so that another resolver can learn the same. */
  list(): readonly KnownNode[];
  /** Throws if no node matches. */
  readonly find: (text: string) => NodeId;
  /** Finds the node and the name of its port that an address denotes, inside or outside the cluster. */
  readonly findByAddress: (address: Address) => NodePort | undefined;
}

interface NodePort {
  readonly id: NodeId;
  /** Undefined if the node is known by its name, but not the ports that it has under that name. */
  readonly portName: string | undefined;
}

/** Creates a resolver for the IDs, addresses and URLs by which a service refers to its nodes. */
export function createNodeNames(): NodeNames {
  const names = new Map<string, NodeId>();
  const portNames = new Map<`${NodeId}:${number}`, string>();
  const nodesByHost = new Map<string, Set<NodeId>>();
  const namesWithUnknownPorts = new Set<string>();
  const learned = new Set<string>();

  /** Also accepts a qualified name, such as `kv-0.kv.default.svc` for `kv-0`. */
  const findName = (host: string): string | undefined => {
    const [firstLabel = ''] = host.split('.');
    return (isIP(host) === 0 ? [host, firstLabel] : [host]).find((name) => names.has(name));
  };
  const findByHost = (host: string): NodeId | undefined => {
    const [only, ...others] = host === '127.0.0.1' ? [] : (nodesByHost.get(host) ?? []);
    return names.get(findName(host) ?? '') ?? (others.length === 0 ? only : undefined);
  };
  const findExactly = (address: string): NodeId | undefined =>
    names.get(address) ?? names.get(address.replace(/^localhost:/, '127.0.0.1:'));

  return {
    learn(nodes) {
      for (const { id, address, addresses = {}, hasUnknownPorts = false } of nodes) {
        const entry = JSON.stringify({ id, address, addresses, hasUnknownPorts });
        learned.delete(entry);
        learned.add(entry);
        // A service may use the name `n1` for the node whose ID is `n2`.
        if (!names.has(id)) names.set(id, id);
        if (address !== undefined) names.set(address, id);
        if (address !== undefined && hasUnknownPorts) namesWithUnknownPorts.add(address);
        for (const [portName, each] of Object.entries(addresses)) {
          names.set(formatAddress(each), id);
          portNames.set(`${id}:${each.port}`, portName);
          nodesByHost.set(each.host, new Set(nodesByHost.get(each.host)).add(id));
        }
      }
    },
    list: () => [...learned].map((entry) => JSON.parse(entry) as KnownNode),
    findByAddress(address) {
      const { host, port } = address;
      const id = findExactly(formatAddress(address)) ?? findByHost(host);
      if (id === undefined) return undefined;
      const portName = portNames.get(`${id}:${port}`);
      // Another port of a host that dtest dials directly belongs to another service.
      const acceptsAnyPort =
        namesWithUnknownPorts.has(findName(host) ?? '') && !nodesByHost.has(host);
      return portName !== undefined || acceptsAnyPort ? { id, portName } : undefined;
    },
    find(text) {
      const address = text.replace(/^\w+:\/\//, '').replace(/\/.*$/, '');
      const found =
        names.get(text) ?? findExactly(address) ?? findByHost(address.replace(/:\d+$/, ''));
      if (found !== undefined) return found;
      const known = [...new Set(names.values())].join(', ');
      throw new Error(`expected the leader to be one of ${known}, or its address, got "${text}"`);
    },
  };
}
