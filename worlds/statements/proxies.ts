import { once } from 'node:events';
import { type AddressInfo, type Server, createServer } from 'node:net';
import type { Address } from '../../core/cluster.ts';
import {
  type OpaqueConnections,
  type StatementInterceptor,
  type StatementProtocol,
  type StatementProxies,
  type StatementRoute,
  clientCaller,
} from '../../core/statement.ts';
import type { Codec } from './codec.ts';
import { Connection, type ConnectionHost } from './connection.ts';
import { HttpCodec } from './http/codec.ts';
import { PostgresCodec } from './postgres/codec.ts';
import { RedisCodec } from './redis/codec.ts';

const codecs: Readonly<Record<StatementProtocol, () => Codec>> = {
  postgres: () => new PostgresCodec(),
  redis: () => new RedisCodec(),
  http: () => new HttpCodec(),
};

/** The statement proxies of one cluster. They run in this process, like their interceptor. */
export interface ProxySet extends StatementProxies, AsyncDisposable {
  /**
   * Opens the proxy of a route, and resolves with its address. Without a listening `server`, it
   * listens on a free port of the loopback interface.
   */
  open(route: StatementRoute, target: Address, server?: Server): Promise<Address>;
}

/** Creates a set without proxies. Disposing of it resets their connections. */
export function createProxySet(): ProxySet {
  const routes: StatementRoute[] = [];
  const servers: Server[] = [];
  const clientAddresses = new Map<string, Address>();
  const connections = new Set<Connection>();
  const opaque = new Map<string, OpaqueConnections>();
  const errors: unknown[] = [];
  let connectionCount = 0;
  let statementCount = 0;
  const host = {
    interceptor: null as StatementInterceptor | null,
    nextStatementId: () => ++statementCount,
    onOpaque(route, reason) {
      const key = JSON.stringify([route, reason]);
      opaque.set(key, { ...route, reason, count: (opaque.get(key)?.count ?? 0) + 1 });
    },
    onInterceptorError: (error) => void (errors[0] ??= error),
    onClosed: (connection) => void connections.delete(connection),
  } satisfies ConnectionHost;
  return {
    routes,
    async open(route, target, given) {
      const server = given ?? (await listenOnLoopback());
      const createCodec = codecs[route.protocol];
      // A server that arrives over IPC has default options, and reads this one for each connection.
      Object.assign(server, { pauseOnConnect: true }).on('connection', (socket) => {
        const id = ++connectionCount;
        connections.add(new Connection(socket, { id, route, target, createCodec, host }));
      });
      // A failed accept, for example without a free file descriptor, affects only that caller.
      server.on('error', () => undefined);
      servers.push(server);
      routes.push(route);
      const { address, port } = server.address() as AddressInfo;
      if (route.caller === clientCaller) clientAddresses.set(route.callee, { host: address, port });
      return { host: address, port };
    },
    intercept(interceptor) {
      host.interceptor = interceptor;
    },
    listBusyConnections: () => [...connections].flatMap((each) => each.describeIfBusy() ?? []),
    listOpaqueConnections: () => [...opaque.values()],
    getClientAddress: (callee) => clientAddresses.get(callee),
    async [Symbol.asyncDispose]() {
      const closed = servers.splice(0).map((server) => once(server.close(), 'close'));
      for (const connection of connections) connection.reset();
      await Promise.all(closed);
      if (errors.length > 0) throw errors.pop();
    },
  };
}

async function listenOnLoopback(): Promise<Server> {
  const server = createServer().listen({ host: '127.0.0.1', port: 0 });
  await once(server, 'listening');
  return server;
}
