import type { Address } from '../../../core/cluster/cluster.ts';
import type { PortSpec } from '../../../core/system/system.ts';
import type { Ports, PortsByNode } from '../node-config.ts';
import type { Subnet } from './layout.ts';
import { openServerSocket } from './server-socket.ts';

/** Where nodes listen in their namespaces, and where clients on the host reach them. */
export interface PortAssignment {
  readonly listens: PortsByNode;
  readonly onHost: PortsByNode;
}

/**
 * Gives every node the declared ports at its own address. On the host, a privileged port is replaced
 * with the node's reserved one.
 */
export async function assignUsualPorts(
  { addresses }: Subnet,
  specs: readonly PortSpec[],
  reserved: PortsByNode,
): Promise<PortAssignment> {
  const listens: Record<string, Ports> = {};
  const onHost: Record<string, Ports> = {};
  for (const [id, host] of addresses) {
    listens[id] = Object.fromEntries(specs.map(({ name, port }) => [name, { host, port }]));
    const published: Record<string, Address> = {};
    for (const { name, port } of specs) {
      const isAllowed = await canListen({ host, port });
      published[name] = { host, port: isAllowed ? port : (reserved[id]?.[name]?.port ?? port) };
    }
    onHost[id] = published;
  }
  return { listens, onHost };
}

/** Rejects if the port is in use: a client that dials it would write to another program. */
async function canListen(address: Address): Promise<boolean> {
  try {
    (await openServerSocket({ protocol: 'tcp', ...address })).close();
    return true;
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code === 'EACCES') return false;
    throw new Error(
      `expected port ${address.port} to be free for the nodes, but another program on this machine listens on it; ` +
        `find it with \`ss -ltnp sport = :${address.port}\` and stop it, or let the nodes listen on the port that dtest passes them`,
      { cause },
    );
  }
}
