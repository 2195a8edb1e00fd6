import { once } from 'node:events';
import { type Server, type Socket, createServer } from 'node:net';
import { createBalancerNode } from '../../core/cluster/balancer-node.ts';
import type { Address, Node } from '../../core/cluster/cluster.ts';
import { type Policy, createPool } from '../../bundled/protocols/balancer/pool.ts';
import type { LoadBalancer } from '../../core/system/load-balancer.ts';
import { listen } from '../local/proxy/forwarder.ts';
import { type BackendConnections, createBackendConnections } from './backend-connections.ts';
import { startHealthChecks } from './health-checks.ts';
import { serveHttp } from './serve-http.ts';

export interface LoadBalancerOptions {
  readonly nodes: readonly Node[];
  readonly policy: Policy;
  /** Balance per request for HTTP, otherwise per connection. */
  readonly isHttp: boolean;
  readonly isHealthy: (node: Node) => Promise<boolean>;
}

/** Starts a load balancer in this process, with one listener for each client port of the nodes. */
export async function openLoadBalancer({
  nodes,
  policy,
  isHttp,
  isHealthy,
}: LoadBalancerOptions): Promise<LoadBalancer> {
  const pool = createPool(
    nodes.map(({ id }) => id),
    policy,
    'front',
  );
  const links = createBackendConnections(nodes, pool);
  await using undo = new AsyncDisposableStack();
  const addresses: Record<string, Address> = {};
  for (const port of Object.keys(nodes[0]?.addresses ?? {})) {
    const server = isHttp ? serveHttp(links, port) : serveTcp(links, port);
    undo.defer(() => closeServer(server));
    addresses[port] = await listen(server);
  }
  undo.defer(() => pool.backends.forEach(links.disconnect));
  undo.use(startHealthChecks({ pool, nodes, isHealthy, onDown: links.disconnect }));
  const rest = undo.move();
  return {
    node: createBalancerNode(addresses),
    shares: () => Promise.resolve(links.bytes()),
    [Symbol.asyncDispose]: () => rest.disposeAsync(),
  };
}

async function closeServer(server: Server): Promise<void> {
  server.close();
  if ('closeAllConnections' in server)
    (server as { closeAllConnections(): void }).closeAllConnections();
  await once(server, 'close');
}

/**
 * Creates a server that forwards each client connection to one node. Retrying is up to the client:
 * data sent to one node is never sent to another.
 */
function serveTcp(links: BackendConnections, port: string): Server {
  return createServer({ allowHalfOpen: true, noDelay: true }, (client) => {
    client.on('error', () => client.destroy());
    void forward(links, client, port);
  });
}

async function forward(links: BackendConnections, client: Socket, port: string): Promise<void> {
  const server = await links.open(`${client.remoteAddress}:${client.remotePort}`, port);
  if (server === null || server.destroyed || client.destroyed) {
    server?.destroy();
    client.destroy();
    return;
  }
  client.once('close', () => server.destroy());
  server.once('close', () => client.destroy());
  client.pipe(server);
  server.pipe(client);
}
