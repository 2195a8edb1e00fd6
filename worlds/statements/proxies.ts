import { once } from 'node:events';
import { type AddressInfo, type Server, createServer } from 'node:net';
import type { Address } from '../../core/cluster/cluster.ts';
import { mutex } from '../../core/concurrent/mutex.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import {
  type OpaqueConnections,
  type StatementConnection,
  type StatementInterceptor,
  type StatementProtocol,
  type StatementProxies,
  type StatementRoute,
  clientCaller,
} from '../../core/system/statement.ts';
import type { Codec } from './codec.ts';
import { Connection, type ConnectionHost, type ProxyTarget } from './connection.ts';
import { HttpCodec } from './http/codec.ts';
import { MysqlCodec } from './mysql/codec.ts';
import { PostgresCodec } from './postgres/codec.ts';
import { RedisCodec } from './redis/codec.ts';
import { withLastingFailures } from './redis/lasting-failures.ts';

const codecs: Readonly<Record<StatementProtocol, () => Codec>> = {
  postgres: () => new PostgresCodec(),
  mysql: () => new MysqlCodec(),
  redis: () => new RedisCodec(),
  http: () => new HttpCodec(),
};

/** Resolves with a listening server. `setListening` needs the same address each time. */
type Listen = () => Promise<Server>;

interface Listener {
  readonly route: StatementRoute;
  readonly listen: Listen;
  server: Server | null;
}

/** The statement proxies of one cluster. They run in this process, like their interceptor. */
export interface ProxySet extends StatementProxies, AsyncDisposable {
  /** Opens the proxy of a route, and resolves with its address. Default: a free port on loopback. */
  open(route: StatementRoute, target: ProxyTarget, listen?: Listen): Promise<Address>;
  /** Makes the proxies of a callee refuse new connections, as it does while it is down, or accept them. */
  setListening(callee: NodeId, isListening: boolean): Promise<void>;
}

/**
 * Creates a set without proxies. Disposing of it resets their connections. `onOpaque` is called once
 * for each route and reason.
 */
export function createProxySet(
  onOpaque?: (route: StatementRoute, reason: string) => void,
): ProxySet {
  const routes: StatementRoute[] = [];
  const listeners: Listener[] = [];
  const serialize = mutex();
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
      if (!opaque.has(key)) onOpaque?.(route, reason);
      opaque.set(key, { ...route, reason, count: (opaque.get(key)?.count ?? 0) + 1 });
    },
    onInterceptorError: (error) => void (errors[0] ??= error),
    onClosed: (connection) => void connections.delete(connection),
  } satisfies ConnectionHost;
  const listConnections = (): StatementConnection[] =>
    [...connections].flatMap((each) => each.describe() ?? []);
  return {
    routes,
    async open(route, target, listen = () => listenOn({ host: '127.0.0.1', port: 0 })) {
      const serve: Listen = async () =>
        // A server that arrives over IPC has default options, and reads this one for each connection.
        Object.assign(await listen(), { pauseOnConnect: true })
          .on('connection', (socket) => {
            const options = { id: ++connectionCount, route, target, host };
            connections.add(new Connection(socket, codecs[route.protocol](), options));
          })
          // A failed accept, for example without a free file descriptor, affects only that caller.
          .on('error', () => undefined);
      const server = await serve();
      listeners.push({ route, listen: serve, server });
      routes.push(route);
      const { address, port } = server.address() as AddressInfo;
      if (route.caller === clientCaller) clientAddresses.set(route.callee, { host: address, port });
      return { host: address, port };
    },
    setListening: (callee, isListening) =>
      serialize(async () => {
        for (const listener of listeners.filter(({ route }) => route.callee === callee)) {
          if (!isListening) listener.server?.close();
          listener.server = isListening ? (listener.server ?? (await listener.listen())) : null;
        }
      }),
    intercept(interceptor) {
      host.interceptor = interceptor && withLastingFailures(interceptor);
    },
    listBusyConnections: () => listConnections().filter(isBusy),
    listIdleConnections: () => listConnections().filter((each) => !isBusy(each)),
    closeConnection(id) {
      for (const connection of connections) connection.closeIf(id);
    },
    listOpaqueConnections: () => [...opaque.values()],
    getClientAddress: (callee) => clientAddresses.get(callee),
    [Symbol.asyncDispose]: () =>
      serialize(() => {
        for (const { server } of listeners.splice(0)) server?.close();
        for (const connection of connections) connection.reset();
        if (errors.length > 0) throw errors.pop();
        return Promise.resolve();
      }),
  };
}

export async function listenOn(address: Address): Promise<Server> {
  const server = createServer().listen({ ...address, exclusive: true });
  await once(server, 'listening');
  return server;
}

function isBusy({ transaction, pending }: StatementConnection): boolean {
  return transaction !== 'idle' || pending !== undefined;
}
