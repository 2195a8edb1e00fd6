import { once } from 'node:events';
import { type Server, type Socket, createServer } from 'node:net';
import type { Address } from '../../core/cluster/cluster.ts';
import type { PortSpec } from '../../core/system/system.ts';
import { loopback } from '../local/ports.ts';
import { resetSocket } from '../shared/sockets.ts';
import type { Relay } from './relay.ts';

/**
 * The ports of this machine that stand for one node, whichever pod it is in. They listen only while
 * the node does: an accepted connection would make an operation on a dead node indeterminate,
 * although it certainly failed.
 */
export interface ClientPorts {
  readonly addresses: Readonly<Record<string, Address>>;
  isOpen(): boolean;
  /** Starts to forward connections to the pod with this IP address. */
  open(podAddress: string): Promise<void>;
  /** Refuses new connections. */
  close(): void;
  /** Also resets the open connections. */
  reset(): void;
}

/** Creates the closed ports of a node. `localPorts` has a reserved port for each of `ports`. */
export function createClientPorts(
  relay: Pick<Relay, 'forward'>,
  ports: readonly PortSpec[],
  localPorts: readonly number[],
): ClientPorts {
  const sockets = new Set<Socket>();
  let servers: readonly Server[] = [];
  const close = (): void => {
    for (const server of servers) server.close();
    servers = [];
  };
  const listen = (to: Address, index: number): Server => {
    const server = createServer({ noDelay: true, allowHalfOpen: true }, (socket) => {
      sockets.add(socket);
      socket.on('close', () => sockets.delete(socket));
      // A refusal shows that the node is down a second or two before its pod's status does.
      relay.forward(socket, to, () => {
        if (servers[0] === server) close();
      });
    });
    return server.listen(localPorts[index], loopback);
  };
  return {
    addresses: Object.fromEntries(
      ports.map(({ name }, index) => [name, { host: loopback, port: localPorts[index] ?? 0 }]),
    ),
    isOpen: () => servers.length > 0,
    async open(host) {
      servers = ports.map(({ port }, index) => listen({ host, port }, index));
      const settle = (server: Server): Promise<unknown> =>
        Promise.race([once(server, 'listening'), once(server, 'close')]);
      await Promise.all(servers.map(settle));
    },
    close,
    reset() {
      close();
      for (const socket of sockets) resetSocket(socket);
    },
  };
}
