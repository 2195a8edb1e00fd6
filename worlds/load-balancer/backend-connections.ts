import { once } from 'node:events';
import { type Socket, connect } from 'node:net';
import type { Address, Node } from '../../core/cluster/cluster.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import { type Backend, type Pool, chooseBackend } from '../../bundled/protocols/balancer/pool.ts';

/** Connections from the load balancer to the nodes. */
export interface BackendConnections {
  /**
   * Connects to a node that accepts the connection; null if none does. Trying another node is safe,
   * because nothing has been sent yet.
   */
  open(key: string, port: string): Promise<Socket | null>;
  /** Closes all connections to a backend. */
  readonly disconnect: (backend: Backend) => void;
  /** The number of bytes sent to each node. */
  readonly bytes: () => Readonly<Record<NodeId, number>>;
}

/** Creates the load balancer's connections to its backends, and counts the bytes sent to each. */
export function createBackendConnections(nodes: readonly Node[], pool: Pool): BackendConnections {
  const all = new Map(pool.backends.map((backend) => [backend, new Set<Socket>()] as const));
  const written = new Map<Backend, number>();
  const bytesTo = (backend: Backend): number => {
    const open = [...(all.get(backend) ?? [])].map((socket) => socket.bytesWritten);
    return open.reduce((sum, own) => sum + own, written.get(backend) ?? 0);
  };
  const connectTo = async (backend: Backend, address: Address): Promise<Socket | null> => {
    backend.inFlight += 1;
    const socket = connect({ ...address, allowHalfOpen: true, noDelay: true });
    all.get(backend)?.add(socket);
    socket.on('error', () => socket.destroy());
    socket.once('close', () => {
      backend.inFlight -= 1;
      written.set(backend, (written.get(backend) ?? 0) + socket.bytesWritten);
      all.get(backend)?.delete(socket);
    });
    return (await isConnected(socket)) ? socket : null;
  };
  return {
    async open(key, port) {
      for (const _ of nodes) {
        const backend = chooseBackend(pool, key);
        const address = nodes.find(({ id }) => id === backend?.id)?.addresses[port];
        if (backend === undefined || address === undefined) return null;
        const socket = await connectTo(backend, address);
        if (socket !== null) return socket;
        // A backend that refuses connections is marked down without waiting for health checks.
        backend.health = { isUp: false, against: 0 };
      }
      return null;
    },
    disconnect(backend) {
      for (const socket of all.get(backend) ?? []) socket.destroy();
    },
    bytes: () => Object.fromEntries(pool.backends.map((each) => [each.id, bytesTo(each)])),
  };
}

const connectTimeoutMs = 1000;

async function isConnected(socket: Socket): Promise<boolean> {
  try {
    await once(socket, 'connect', { signal: AbortSignal.timeout(connectTimeoutMs) });
    return true;
  } catch {
    socket.destroy();
    return false;
  }
}
