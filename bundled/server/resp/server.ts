import { type Socket, createServer } from 'node:net';
import type { Address } from '../../../core/cluster/cluster.ts';
import { defaultRequestLimits } from '../../../core/wire/resp-request.ts';
import { listen } from '../listen.ts';
import type { ConnectionLimits, Service } from './connection-options.ts';
import { type Connection, createConnection } from './connection.ts';
import { createMemoryBudget } from './memory-budget.ts';
import { error } from './reply-text.ts';

export interface RespLimits extends ConnectionLimits {
  readonly maxClients: number;
  /** Limit for all connections together. */
  readonly maxMemoryBytes: number;
}

export const defaultRespLimits: RespLimits = {
  ...defaultRequestLimits,
  maxInFlight: 1024,
  highOutputBytes: 1 << 20,
  // Room for replies to all in-flight requests with the largest possible values.
  maxOutputBytes: 80 << 20,
  stallTimeoutMs: 30_000,
  lingerMs: 1000,
  maxClients: 12_000,
  maxMemoryBytes: 256 << 20,
};

/** The client port, which speaks the Redis protocol (RESP). */
export interface RespServer {
  /** Rejects if the port cannot be bound. */
  start(): Promise<void>;
  /** Stops accepting clients and requests. Pending replies are still sent for a short time. */
  close(): Promise<void>;
  readonly stats: RespStats;
}

export interface RespStats {
  readonly clients: number;
  readonly commands: number;
  readonly clientsRefused: number;
  readonly clientsCutOff: number;
  readonly heldBytes: number;
}

const sweepMs = 1000;
const closeTimeoutMs = 1000;

/**
 * Creates the TCP server that serves clients over RESP (the Redis protocol), within the given
 * limits on connections and memory.
 */
export function createRespServer(
  address: Address,
  service: Service,
  limits: RespLimits = defaultRespLimits,
): RespServer {
  const budget = createMemoryBudget(limits.maxMemoryBytes);
  const connections = new Map<Socket, Connection>();
  const counts = { commands: 0, clientsRefused: 0, clientsCutOff: 0 };
  let lastId = 0;
  const onCommand = (): void => {
    counts.commands++;
  };
  const onDisconnect = (): void => {
    counts.clientsCutOff++;
  };

  // Allow half-open connections, so that a client that has closed its side still gets its replies.
  const server = createServer({ allowHalfOpen: true, noDelay: true, keepAlive: true }, (socket) => {
    if (connections.size >= limits.maxClients) {
      counts.clientsRefused++;
      rejectClient(socket);
      return;
    }
    const id = ++lastId;
    socket.once('close', () => connections.delete(socket));
    const options = { id, socket, service, limits, budget, onCommand, onDisconnect };
    connections.set(socket, createConnection(options));
  });
  let sweeper: NodeJS.Timeout | undefined;

  return {
    async start() {
      await listen(server, address);
      sweeper = setInterval(() => {
        const nowMs = performance.now();
        for (const connection of connections.values()) connection.sweep(nowMs);
      }, sweepMs);
    },
    async close() {
      clearInterval(sweeper);
      const closed = new Promise((resolve) => server.close(resolve));
      for (const connection of connections.values()) connection.finish();
      const deadline = setTimeout(() => {
        for (const connection of connections.values()) connection.destroy();
      }, closeTimeoutMs);
      await closed;
      clearTimeout(deadline);
    },
    get stats() {
      return { clients: connections.size, ...counts, heldBytes: budget.taken };
    },
  };
}

function rejectClient(socket: Socket): void {
  socket.on('error', () => undefined);
  socket.end(error('ERR', 'max number of clients reached'));
  // Close the socket after a second, whether or not the client has read the error.
  socket.setTimeout(1000, () => socket.destroy());
  socket.resume();
  socket.once('end', () => socket.destroy());
}
