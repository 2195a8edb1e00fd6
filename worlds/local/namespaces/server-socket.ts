import { type Socket, createSocket } from 'node:dgram';
import { once } from 'node:events';
import { type Server, createServer } from 'node:net';
import type { Listener } from './listeners.ts';

/** A bound socket. It stays in its network namespace when it is passed to another process. */
export type ServerSocket = Server | Socket;

/** Binds a socket in order to pass it on. Rejects if the address is unavailable. */
export async function openServerSocket({ protocol, host, port }: Listener): Promise<ServerSocket> {
  const socket =
    protocol === 'tcp'
      ? createServer((early) => early.resetAndDestroy()).listen({ host, port, exclusive: true })
      : createSocket('udp4').bind({ address: host, port, exclusive: true });
  try {
    await once(socket, 'listening');
    return socket;
  } catch (error) {
    socket.close();
    throw error;
  }
}
