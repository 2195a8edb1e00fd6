// A client's connection waits for each subprocess here, and execa takes longer to start one.
import { spawn } from 'node:child_process';
import { type Socket as UdpSocket, createSocket } from 'node:dgram';
import { flushCompileCache } from 'node:module';
import { Server, type Socket, type TcpNetConnectOpts, connect } from 'node:net';
import { text } from 'node:stream/consumers';
import type { Address } from '../../../core/cluster/cluster.ts';
import { messageOf } from '../../../core/message-of.ts';
import { resetSocket } from '../../shared/sockets.ts';
import type { RelayRequest, RelayTarget } from './relay-messages.ts';
import { type ServerSocket, openServerSocket } from './server-socket.ts';

/**
 * A relay process: `relay-main.ts [keep]`, controlled over Node.js IPC. It is given sockets of one
 * network namespace, and forwards what arrives on them within its own. It exits with its parent
 * unless the cluster is kept.
 */
const servers = new Map<string, ServerSocket>();

/** A UDP client that is silent for this long loses its forwarding socket. */
const udpIdleMs = 30_000;

// This process ends with SIGKILL, so the compile cache must be flushed now.
flushCompileCache();
process.on('message', (message: { id: number; request: RelayRequest }, socket?: unknown) => {
  const { id, request } = message;
  handle(request, socket as ServerSocket | undefined).then(
    (opened) => process.send?.({ id, answer: null }, opened, {}, () => opened?.close()),
    (error: unknown) => process.send?.({ id, error: messageOf(error) }),
  );
});
process.on('disconnect', () => {
  if (process.argv[2] !== 'keep') process.exit(0);
});

async function handle(
  request: RelayRequest,
  socket: ServerSocket | undefined,
): Promise<ServerSocket | undefined> {
  if (request.kind === 'open') return openServerSocket(request);
  if (request.kind === 'close') {
    servers.get(request.key)?.close();
    servers.delete(request.key);
    return undefined;
  }
  if (socket === undefined) throw new Error(`expected a socket for ${request.key}`);
  servers.set(request.key, socket);
  socket.on('error', (error: Error) => process.stderr.write(`${request.key}: ${error.message}\n`));
  if (socket instanceof Server) serveConnections(socket, request.target);
  else if ('port' in request.target) serveDatagrams(socket, request.target);
  return undefined;
}

function serveConnections(server: Server, target: RelayTarget): void {
  // A server that arrives over IPC has default options, and reads these for each connection.
  Object.assign(server, { allowHalfOpen: true, pauseOnConnect: true, noDelay: true });
  server.on('connection', (client) => {
    client.on('error', () => undefined);
    resolveTarget(client, target)
      .then((options) => join(client, connect({ ...options, allowHalfOpen: true, noDelay: true })))
      .catch(() => resetSocket(client));
  });
}

/** Copies data in both directions, and passes on half-closes and resets. */
function join(client: Socket, upstream: Socket): void {
  client.on('error', () => resetSocket(upstream)).pipe(upstream);
  upstream.on('error', () => resetSocket(client)).pipe(client);
}

/** Node.js has no `getsockopt`. 80 is SO_ORIGINAL_DST. */
const originalDestinationProgram = `open my $socket, '+<&=', 3 or die;
print join ' ', unpack 'x2 n C4', getsockopt($socket, 0, 80) // die`;

async function resolveTarget(client: Socket, target: RelayTarget): Promise<TcpNetConnectOpts> {
  if ('port' in target) return target;
  const perl = spawn('perl', ['-e', originalDestinationProgram], {
    stdio: ['ignore', 'pipe', 'inherit', client],
  }).on('error', (error) => process.stderr.write(`${error.message}\n`));
  const [port, ...bytes] = perl.stdout === null ? [] : (await text(perl.stdout)).split(' ');
  if (bytes.length !== 4) throw new Error('expected the original destination of a connection');
  const host = bytes.join('.');
  if (host !== target.hub) return { host, port: Number(port) };
  const loopbacks = [
    { address: '127.0.0.1', family: 4 },
    { address: '::1', family: 6 },
  ];
  return {
    host: 'localhost',
    port: Number(port),
    autoSelectFamily: true,
    lookup: (_name, _options, respond) => respond(null, loopbacks),
  };
}

/** Forwards each client's datagrams from a separate socket, so that replies find their way back. */
function serveDatagrams(server: UdpSocket, target: Address): void {
  const flows = new Map<string, { readonly socket: UdpSocket; readonly idle: NodeJS.Timeout }>();
  const closeFlow = (key: string): void => {
    clearTimeout(flows.get(key)?.idle);
    flows.get(key)?.socket.close();
    flows.delete(key);
  };
  server.on('close', () => [...flows.keys()].forEach(closeFlow));
  server.on('message', (datagram, { address, port }) => {
    const key = `${address}:${port}`;
    const flow = flows.get(key) ?? {
      socket: createSocket('udp4', (reply) => server.send(reply, port, address)).on('error', () =>
        closeFlow(key),
      ),
      idle: setTimeout(() => closeFlow(key), udpIdleMs),
    };
    flows.set(key, flow);
    flow.idle.refresh();
    flow.socket.send(datagram, target.port, target.host);
  });
}
