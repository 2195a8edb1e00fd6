import { type Socket, createServer } from 'node:net';
import type { Address } from '../../../core/cluster/cluster.ts';
import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { TransportName } from '../../../core/system/transport.ts';
import { listen } from '../listen.ts';
import type { Log } from '../log.ts';
import type { InboundPeer, Acceptor } from './carrier.ts';
import { validateHello } from './hello.ts';
import type { OnMessage, PeerCounters } from './peer-transport.ts';

export interface InboundOptions extends InboundLimits {
  readonly self: NodeId;
  readonly nodes: readonly NodeId[];
  readonly cluster: string;
  readonly listen: Address;
  readonly transport: TransportName;
  readonly acceptor: Acceptor;
  readonly log: Log;
  readonly counters: PeerCounters;
}

export interface InboundLimits {
  readonly maxInboundConnections: number;
  /** A connection that has not completed the handshake by then is closed. */
  readonly handshakeTimeoutMs: number;
  /** Peers ping regularly, so a connection that is silent for this long is closed. */
  readonly idleTimeoutMs: number;
}

/** The listening side: one connection per peer, carrying only that peer's messages. */
export interface Inbound {
  start(onMessage: OnMessage): Promise<void>;
  close(): Promise<void>;
  countConnections(): number;
}

interface InboundConnection {
  readonly socket: Socket;
  /** Null until the handshake is complete. */
  from: NodeId | null;
  /** The handshake was rejected. The sweep closes the connection if the peer does not. */
  refused: boolean;
  lastReceivedMs: number;
}

interface ListenerState {
  readonly options: InboundOptions;
  /** In order of arrival. */
  readonly connections: Set<InboundConnection>;
  /** Mismatched transports seen so far, so that each is logged only once. */
  readonly others: Set<TransportName>;
  onMessage: OnMessage;
}

const sweepMs = 500;

/** Creates the side of the peer transport that accepts connections and receives messages. */
export function createInbound(options: InboundOptions): Inbound {
  const connections = new Set<InboundConnection>();
  const listener: ListenerState = {
    options,
    connections,
    others: new Set(),
    onMessage: () => true,
  };
  const server = createServer({ noDelay: true, keepAlive: true }, (socket) =>
    accept(listener, socket),
  );
  let sweeper: NodeJS.Timeout | undefined;
  return {
    async start(onMessage) {
      listener.onMessage = onMessage;
      await listen(server, options.listen);
      sweeper = setInterval(() => sweep(listener), sweepMs);
    },
    async close() {
      clearInterval(sweeper);
      for (const { socket } of connections) socket.destroy();
      options.acceptor.close();
      await new Promise((resolve) => server.close(resolve));
    },
    countConnections: () => connections.size,
  };
}

function accept(listener: ListenerState, socket: Socket): void {
  const { connections, options } = listener;
  const connection: InboundConnection = {
    socket,
    from: null,
    refused: false,
    lastReceivedMs: performance.now(),
  };
  socket.on('error', () => undefined);
  socket.on('close', () => connections.delete(connection));
  if (connections.size >= options.maxInboundConnections && !evictUnidentified(listener)) {
    reject(listener, connection);
    return;
  }
  connections.add(connection);
  socket.once('data', (chunk: Buffer) => {
    const detected = detectTransport(chunk);
    if (detected !== null && detected !== options.transport) {
      warnTransportMismatch(listener, detected);
      reject(listener, connection);
      return;
    }
    socket.pause();
    socket.unshift(chunk);
    options.acceptor.take(socket, createInboundPeer(listener, connection));
  });
}

function warnTransportMismatch({ options, others }: ListenerState, detected: TransportName): void {
  if (others.has(detected)) return;
  others.add(detected);
  const { log, transport } = options;
  log('warn', `expected a caller over ${transport}, got ${detected}`, {
    remedy: 'start all nodes of a cluster with the same transport',
  });
}

/** Evicts the oldest unidentified connection. Real peers complete the handshake immediately. */
function evictUnidentified(listener: ListenerState): boolean {
  for (const connection of listener.connections) {
    if (connection.from !== null) continue;
    reject(listener, connection);
    return true;
  }
  return false;
}

function reject(listener: ListenerState, connection: InboundConnection): void {
  if (connection.socket.destroyed) return;
  listener.options.counters.rejectedConnections++;
  listener.connections.delete(connection);
  connection.socket.destroy();
}

function createInboundPeer(listener: ListenerState, connection: InboundConnection): InboundPeer {
  return {
    handshake(hello) {
      const { self, nodes, cluster } = listener.options;
      const result = validateHello(hello, self, nodes, cluster);
      if (result.kind === 'stranger') {
        listener.options.counters.rejectedConnections++;
        connection.refused = true;
        return result.reason;
      }
      // The newest connection wins: the peer has abandoned the previous one, or soon will.
      for (const other of listener.connections) {
        if (other.from === result.from) other.socket.destroy();
      }
      connection.from = result.from;
      return null;
    },
    isAccepted: () =>
      connection.from !== null && !connection.refused && !connection.socket.destroyed,
    recordTraffic(frames, bytes) {
      listener.options.counters.receivedFrames += frames;
      listener.options.counters.receivedBytes += bytes;
      // The handshake deadline runs from connection time, so trickling bytes does not extend it.
      if (connection.from !== null) connection.lastReceivedMs = performance.now();
    },
    message(payload) {
      if (connection.from === null || !listener.onMessage(connection.from, payload)) {
        reject(listener, connection);
      }
    },
    disconnect: () => reject(listener, connection),
  };
}

/** Closes timed-out connections. One timer serves all deadlines. */
function sweep(listener: ListenerState): void {
  const { handshakeTimeoutMs, idleTimeoutMs } = listener.options;
  const nowMs = performance.now();
  for (const connection of listener.connections) {
    const timeoutMs = connection.from === null ? handshakeTimeoutMs : idleTimeoutMs;
    if (nowMs - connection.lastReceivedMs > timeoutMs) reject(listener, connection);
  }
}

/** Detects a connection's transport from its first bytes. Returns null if they are inconclusive. */
function detectTransport(bytes: Uint8Array): TransportName | null {
  const start = Buffer.from(bytes.subarray(0, 16)).toString('latin1');
  if (start.startsWith('PRI * HTTP/2')) return 'grpc';
  if (/^[A-Z]{3,7} /.test(start)) return 'http';
  // The length prefix of a hello frame, followed by its kind byte.
  return /^\0\0[^]{2}\x01/.test(start) ? 'tcp' : null;
}
