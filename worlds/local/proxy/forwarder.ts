import { type AddressInfo, type Server, createServer } from 'node:net';
import { once } from 'node:events';
import type { Address } from '../../../core/cluster/cluster.ts';
import { type Connection, type LinkPair, forwardConnection } from './connection.ts';

const loopback = '127.0.0.1';
/** Further connections on one link are refused. */
const maxConnections = 1024;

/** Accepts the connections of one node to a port of another, and forwards them. */
export interface Forwarder {
  /** The address to which the source node connects. */
  readonly address: Address;
  readonly connections: ReadonlySet<Connection>;
  /** Must be called after a link has changed. */
  update(): void;
}

/** Starts a TCP proxy for one node's connections to a port of another. */
export async function openForwarder(target: Address, ways: LinkPair): Promise<Forwarder> {
  const connections = new Set<Connection>();
  const server = createServer({ allowHalfOpen: true, noDelay: true }, (near) => {
    const connection = forwardConnection(near, {
      target,
      ways,
      onClosed: () => connections.delete(connection),
    });
    connections.add(connection);
  });
  server.maxConnections = maxConnections;
  return {
    address: await listen(server),
    connections,
    update: () => {
      for (const connection of connections) connection.update();
    },
  };
}

/** Listens on a free port of the loopback interface. */
export async function listen(server: Server): Promise<Address> {
  server.listen(0, loopback);
  await once(server, 'listening');
  return { host: loopback, port: (server.address() as AddressInfo).port };
}
