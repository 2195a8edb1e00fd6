// The `ws` package: its server, and the client of `web-socket.ts`.
import type { EventEmitter } from 'node:events';
import type { NodeConnection } from '../env.ts';
import type { Platform } from '../platform.ts';
import { createRefused } from './refusals.ts';
import {
  type Handshake,
  type WebSocketClass,
  type WebSocketContext,
  createWebSocketClass,
  webSocketService,
} from './web-socket.ts';

interface ServerOptions {
  /** Without it, the server accepts connections to any port. */
  readonly port?: number | string;
  readonly path?: string;
  readonly noServer?: boolean;
  readonly verifyClient?: unknown;
  readonly handleProtocols?: unknown;
}

interface Server extends EventEmitter {
  readonly options: ServerOptions;
  readonly clients: Set<EventEmitter>;
}

/** These need the HTTP request that starts a real WebSocket. */
const unsupportedOptions = ['noServer', 'verifyClient', 'handleProtocols'] as const;

/** Creates the stand-in for `ws`, whose host names are nodes. */
export function createWsModule(
  context: WebSocketContext,
  refuse: Platform['refuse'],
): WebSocketClass {
  const WebSocket = createWebSocketClass(context);
  const servers = new Set<Server>();
  context.connections.listen((connection) => {
    connection.onData((frame) => {
      const handshake = JSON.parse(String(frame)) as Handshake;
      const server = [...servers].find(({ options }) => serves(options, new URL(handshake.url)));
      if (server === undefined) connection.close();
      else accept(server, connection, handshake, WebSocket);
    });
  }, webSocketService);

  class WebSocketServer extends context.Emitter implements Server {
    readonly options: ServerOptions;
    readonly clients = new Set<EventEmitter>();

    constructor(options: ServerOptions, onListening?: () => void) {
      super();
      const unsupported = unsupportedOptions.find((name) => Boolean(options[name]));
      if (unsupported !== undefined) refuse(`used the option ${unsupported} of a WebSocketServer`);
      this.options = options;
      servers.add(this);
      if (onListening !== undefined) this.once('listening', onListening);
      process.nextTick(() => this.emit('listening'));
    }

    address(): object {
      return { address: '::', family: 'IPv6', port: this.options.port };
    }

    /** As in `ws`, open connections stay open, and the server has closed when the last of them has. */
    close(onClose?: () => void): void {
      servers.delete(this);
      if (onClose !== undefined) this.once('close', onClose);
      const check = (): void => {
        if (this.clients.size === 0) this.emit('close');
      };
      for (const client of this.clients) client.once('close', check);
      process.nextTick(check);
    }
  }
  return Object.assign(WebSocket, {
    WebSocket,
    WebSocketServer,
    Server: WebSocketServer,
    createWebSocketStream: createRefused('ws.createWebSocketStream', refuse),
  });
}

function serves({ port, path }: ServerOptions, url: URL): boolean {
  const wanted = url.port === '' ? (url.protocol.endsWith('ss:') ? 443 : 80) : Number(url.port);
  return Number(port ?? wanted) === wanted && (path ?? url.pathname) === url.pathname;
}

function accept(
  server: Server,
  connection: NodeConnection,
  { url, protocols, headers }: Handshake,
  WebSocket: WebSocketClass,
): void {
  const [protocol = ''] = protocols;
  connection.send(protocol);
  const client = new WebSocket({ connection, protocol });
  server.clients.add(client);
  client.once('close', () => server.clients.delete(client));
  const { host, pathname, search } = new URL(url);
  const named = Object.entries(headers).map(
    ([name, value]) => [name.toLowerCase(), value] as const,
  );
  const standard = {
    host,
    connection: 'Upgrade',
    upgrade: 'websocket',
    'sec-websocket-version': '13',
    // Some servers use it to identify the client.
    'sec-websocket-key': Buffer.from(crypto.getRandomValues(new Uint8Array(16))).toString('base64'),
    ...(protocols.length > 0 && { 'sec-websocket-protocol': protocols.join() }),
  };
  const socket = { remoteAddress: connection.peer };
  server.emit('connection', client, {
    method: 'GET',
    url: `${pathname}${search}`,
    headers: { ...standard, ...Object.fromEntries(named) },
    socket,
    connection: socket,
  });
}
