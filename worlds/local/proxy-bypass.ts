import type { Link, Network } from '../../core/cluster/cluster.ts';
import { isLinux } from '../../core/host/platform.ts';
import { askLsofForSockets, readSocketPorts } from './listening-ports.ts';
import type { LocalNode } from './node.ts';
import type { PortsByNode } from './node-config.ts';

/**
 * Adds the search for nodes that have a connection to a peer's own port instead of the proxy. A cut
 * of such a link proves nothing, even if it blocks other traffic.
 */
export function detectBypasses(
  network: Network,
  nodes: readonly Pick<LocalNode, 'id' | 'pids'>[],
  listens: PortsByNode,
): Network {
  return {
    ...network,
    async findBypasses() {
      const bypassed: Link[] = [];
      for (const { id: from, pids } of nodes) {
        const dialed = await listRemotePorts(await pids());
        for (const [to, ports] of Object.entries(listens)) {
          const isDirect = Object.values(ports).some(({ port }) => dialed.has(port));
          if (isDirect && to !== from) bypassed.push({ from, to });
        }
      }
      return bypassed;
    },
  };
}

const loopbackPeerRow = /^ *\d+: \S+ \w*0100007F:(\w{4})(?: +\S+){6} +(\d+)/gm;

/** Lists the ports on 127.0.0.1 to which these processes have TCP connections. */
async function listRemotePorts(pids: readonly number[]): Promise<ReadonlySet<number>> {
  if (pids.length === 0) return new Set();
  if (!isLinux()) return askLsofForRemotePorts(pids);
  return new Set(await readSocketPorts(pids, 'net', loopbackPeerRow));
}

/** The same for systems without /proc. */
export async function askLsofForRemotePorts(pids: readonly number[]): Promise<ReadonlySet<number>> {
  const sockets = await askLsofForSockets(pids);
  return new Set(
    sockets.flatMap((name) => /->\S*127\.0\.0\.1\]?:(\d+)$/.exec(name)?.[1] ?? []).map(Number),
  );
}
