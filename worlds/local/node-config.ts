import { dirname, join } from 'node:path';
import type { Address, Link } from '../../core/cluster/cluster.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import type { NodeConfig, PortSpec } from '../../core/system/system.ts';
import { loopback } from './ports.ts';
import type { Route } from './proxy/messages.ts';

/** The addresses of one node, by port name. */
export type Ports = Readonly<Record<string, Address>>;
export type PortsByNode = Readonly<Record<NodeId, Ports>>;

/** Assigns a free port number to each port of each node. */
export function assignPorts(
  nodes: readonly NodeId[],
  specs: readonly PortSpec[],
  free: readonly number[],
): PortsByNode {
  const left = free.values();
  const nextAddress = (): Address => {
    const { value } = left.next();
    if (value === undefined) throw new Error('expected a free port for each port of each node');
    return { host: loopback, port: value };
  };
  return Object.fromEntries(
    nodes.map((id) => [id, Object.fromEntries(specs.map(({ name }) => [name, nextAddress()]))]),
  );
}

/** The link endpoint that stands for all clients. It is not a valid node name. */
export const clientsEndpoint = '.clients';

/** Lists the links from the clients to each node, with the ports that clients use. */
export function listClientRoutes(
  specs: readonly PortSpec[],
  listens: PortsByNode,
): readonly Route[] {
  const dialed = specs.filter(({ reachedBy }) => reachedBy !== 'peers');
  return Object.entries(listens).map(([to, ports]) => ({
    link: { from: clientsEndpoint, to },
    ports: selectPorts(ports, dialed),
  }));
}

/** Lists every directed link between nodes, with the ports that peers use. */
export function listPeerRoutes(
  nodes: readonly NodeId[],
  specs: readonly PortSpec[],
  listens: PortsByNode,
): readonly Route[] {
  const links = nodes.flatMap((from) =>
    nodes.filter((to) => to !== from).map((to): Link => ({ from, to })),
  );
  return links.map((link) => ({
    link,
    ports: selectPorts(
      listens[link.to] ?? {},
      specs.filter(({ reachedBy }) => reachedBy !== 'clients'),
    ),
  }));
}

/** Keeps only the ports that `specs` names. */
export function selectPorts(ports: Ports, specs: readonly PortSpec[]): Ports {
  return Object.fromEntries(
    Object.entries(ports).filter(([name]) => specs.some((spec) => spec.name === name)),
  );
}

export interface NodeConfigOptions {
  readonly cluster: string;
  readonly id: NodeId;
  readonly nodes: readonly NodeId[];
  readonly listens: PortsByNode;
  /** The proxy addresses to use instead of the peers' own, for links that have proxies. */
  readonly dial: readonly Route[];
  readonly directory: string;
}

/** Returns a node's addresses for clients, through its client proxies if it has any. */
export function getClientAddresses(
  id: NodeId,
  listens: PortsByNode,
  dial: readonly Route[],
): Ports {
  const route = dial.find(({ link }) => link.from === clientsEndpoint && link.to === id);
  return { ...listens[id], ...route?.ports };
}

/**
 * Returns the addresses at which a node reaches a peer. Client-only ports have no peer proxy, since
 * their addresses are used only to redirect clients.
 */
export function getPeerAddresses(
  { from, to }: Link,
  listens: PortsByNode,
  dial: readonly Route[],
): Ports {
  const route = dial.find(({ link }) => link.from === from && link.to === to);
  return { ...getClientAddresses(to, listens, dial), ...route?.ports };
}

/** Builds a node's configuration. */
export function createNodeConfig({
  cluster,
  id,
  nodes,
  listens,
  dial,
  directory,
}: NodeConfigOptions): NodeConfig {
  const peers = nodes
    .filter((other) => other !== id)
    .map((to) => [to, getPeerAddresses({ from: id, to }, listens, dial)] as const);
  return {
    cluster,
    id,
    nodes,
    host: Object.values(listens[id] ?? {})[0]?.host ?? loopback,
    listen: listens[id] ?? {},
    peers: Object.fromEntries(peers),
    dataDir: dataDirOf(directory),
    dataDirs: Object.fromEntries(
      nodes.map((each) => [each, dataDirOf(join(dirname(directory), each))]),
    ),
    packageRoot: join(import.meta.dirname, '../..'),
    nodeBinary: process.execPath,
  };
}

/** Returns the data directory within a node's directory. */
export function dataDirOf(directory: string): string {
  return join(directory, 'data');
}
