import { readFile } from 'node:fs/promises';
import type { Link, LinkTraffic, Network } from '../../core/cluster.ts';
import { isLinux, procPath } from '../../core/platform.ts';
import { askLsofForSockets, listOpenFiles } from './listening-ports.ts';
import type { LocalNode } from './node.ts';
import type { PortsByNode } from './node-config.ts';

const scanIntervalMs = 1000;

/**
 * Marks a link in the network's traffic as bypassed once a node has been seen with a connection to
 * its peer's own port instead of the proxy. A cut of such a link proves nothing, even if it blocks
 * other traffic. Connections that are open only between two scans are missed.
 */
export function detectBypasses(
  network: Network,
  nodes: readonly Pick<LocalNode, 'id' | 'pids'>[],
  listens: PortsByNode,
): Network {
  const bypassed: Link[] = [];
  const includes = (links: readonly Link[], { from, to }: Link): boolean =>
    links.some((link) => link.from === from && link.to === to);
  const scan = async (): Promise<void> => {
    for (const { id: from, pids } of nodes) {
      const dialled = await listRemotePorts(await pids());
      for (const [to, ports] of Object.entries(listens)) {
        const isDirect = to !== from && Object.values(ports).some(({ port }) => dialled.has(port));
        if (isDirect && !includes(bypassed, { from, to })) bypassed.push({ from, to });
      }
    }
  };
  let nextScanMs = 0;
  return {
    ...network,
    async traffic(): Promise<readonly LinkTraffic[]> {
      if (performance.now() >= nextScanMs) {
        await scan();
        nextScanMs = performance.now() + scanIntervalMs;
      }
      const counted = (await network.traffic?.()) ?? [];
      const idle = bypassed
        .filter((link) => !includes(counted, link))
        .map((link) => ({ ...link, delivered: 0, blocked: 0 }));
      return [...counted, ...idle].map((link) =>
        includes(bypassed, link) ? { ...link, isBypassed: true } : link,
      );
    },
  };
}

/** Lists the ports on 127.0.0.1 to which these processes have TCP connections. */
function listRemotePorts(pids: readonly number[]): Promise<ReadonlySet<number>> {
  if (pids.length === 0) return Promise.resolve(new Set());
  return isLinux() ? readRemotePorts(pids) : askLsofForRemotePorts(pids);
}

/** Linux lists the sockets of a process by inode, and their addresses in hexadecimal. */
async function readRemotePorts(pids: readonly number[]): Promise<ReadonlySet<number>> {
  const files = new Set((await Promise.all(pids.map(listOpenFiles))).flat());
  const tables = await Promise.all(
    ['tcp', 'tcp6'].map((name) => readFile(procPath(`net/${name}`), 'latin1').catch(() => '')),
  );
  const rows = tables.join('').matchAll(/^ *\d+: \S+ \w*0100007F:(\w{4})(?: +\S+){6} +(\d+)/gm);
  return new Set(
    [...rows]
      .filter(([, , inode = '']) => files.has(`socket:[${inode}]`))
      .map(([, port = '']) => Number.parseInt(port, 16)),
  );
}

/** The same for systems without /proc. */
export async function askLsofForRemotePorts(pids: readonly number[]): Promise<ReadonlySet<number>> {
  const sockets = await askLsofForSockets(pids);
  return new Set(
    sockets.flatMap((name) => /->\S*127\.0\.0\.1\]?:(\d+)$/.exec(name)?.[1] ?? []).map(Number),
  );
}
