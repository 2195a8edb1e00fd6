import type { Address } from '../core/cluster/cluster.ts';
import type { NodeId } from '../core/cluster/node-id.ts';
import type { NodeConfig, PortSpec } from '../core/system/system.ts';

/** A node's data directory in its container. It is a volume that lasts as long as the cluster. */
export const dataDir = '/var/lib/dtest';

/**
 * Builds a node's configuration as seen from its container. Each node has a separate network
 * namespace, so all use their usual ports.
 */
export function createNodeConfig(
  { cluster, id }: { readonly cluster: string; readonly id: NodeId },
  addresses: ReadonlyMap<NodeId, string>,
  getPorts: (node: NodeId) => readonly PortSpec[],
): NodeConfig {
  const at = (node: NodeId, host: string): Record<string, Address> =>
    Object.fromEntries(getPorts(node).map(({ name, port }) => [name, { host, port }]));
  return {
    cluster,
    id,
    nodes: [...addresses.keys()],
    host: addresses.get(id) ?? id,
    listen: at(id, '0.0.0.0'),
    peers: Object.fromEntries(
      [...addresses].flatMap(([peer, host]) => (peer === id ? [] : [[peer, at(peer, host)]])),
    ),
    dataDir,
    packageRoot: '/opt/dtest',
    nodeBinary: '/usr/local/bin/node',
  };
}
