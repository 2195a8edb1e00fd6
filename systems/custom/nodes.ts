import { type Address, formatAddress } from '../../core/cluster/cluster.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import type { Settings } from '../../core/options/settings.ts';
import type { NodeConfig, PortSpec } from '../../core/system/system.ts';
import { maskSecrets } from '../../core/secrets/mask.ts';
import type { SystemDefinition } from './definition.ts';
import type { Peer, StartingNode } from './peer.ts';

/** The name of the port if the definition has only one. */
const defaultPortName = 'port';

/** Converts the port or named ports of a system definition to port specifications. */
export function listPorts({
  port = 8080,
  nodesTalk = true,
}: SystemDefinition<unknown>): readonly PortSpec[] {
  const named = typeof port === 'number' ? { [defaultPortName]: port } : port;
  return Object.entries(named).map(([name, number]) => ({
    name,
    port: number,
    reachedBy: nodesTalk ? 'both' : 'clients',
  }));
}

/** Describes a node by the addresses at which the caller reaches it. */
export function toPeer(
  id: NodeId,
  addresses: Readonly<Record<string, Address>>,
  nodes: readonly NodeId[] = [id],
): Peer {
  const [first] = Object.values(addresses);
  if (first === undefined) throw new Error(`expected ${id} to have a port, it has none`);
  const ports = Object.entries(addresses).map(([name, { port }]) => [name, port] as const);
  const address = formatAddress(first);
  return {
    id,
    index: nodes.indexOf(id),
    host: first.host,
    port: first.port,
    ports: Object.fromEntries(ports),
    address,
    url: `http://${address}`,
  };
}

/** Converts a node's configuration to the argument of a user-defined start command. */
export function toStartingNode(config: NodeConfig, settings: Settings): StartingNode {
  const { id, nodes, host, listen, peers, dataDir, dataDirs, externalServers = {} } = config;
  const own = Object.entries(listen).map(([name, { port }]) => [name, { host, port }] as const);
  const all = nodes.map((each) => ({
    ...toPeer(each, each === id ? Object.fromEntries(own) : (peers[each] ?? {}), nodes),
    dataDir: dataDirs?.[each] ?? dataDir,
  }));
  return {
    ...toPeer(id, listen, nodes),
    dataDir,
    program: config.program ?? '',
    start: config.start ?? 'first',
    settings,
    roles: Object.fromEntries(
      Object.entries(externalServers).map(([role, at]) => [role, toPeer(role, { at })]),
    ),
    nodes: all,
    peers: all.filter((each) => each.id !== id),
  };
}

/** Returns the host and port of an HTTP or HTTPS URL. */
export function toAddress({ hostname, port, protocol }: URL): Address {
  const defaultPort = protocol === 'https:' ? 443 : 80;
  return { host: hostname.replace(/^\[|\]$/g, ''), port: Number(port || defaultPort) };
}

/** Parses an entry of `addresses`: `host:port`, or an HTTP or HTTPS URL without a path. */
export function parseAddress(text: string): Address {
  const url = /^\s*https?:\/\//i.test(text) ? URL.parse(text) : null;
  if (url instanceof URL && url.href === `${url.origin}/`) return toAddress(url);
  const [, host = '', port = ''] = /^([^/]+):(\d+)$/.exec(text.trim()) ?? [];
  if (host !== '') return { host: host.replace(/^\[|\]$/g, ''), port: Number(port) };
  throw new Error(
    `expected an address such as 10.0.0.5:8080 or https://kv1.example.com, without a path or credentials, in \`addresses\`, got "${maskSecrets(text)}"`,
  );
}
