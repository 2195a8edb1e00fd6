import { once } from 'node:events';
import { type Socket, connect } from 'node:net';
import type { Address } from '../../core/cluster/cluster.ts';

/**
 * Whether a connection to the address succeeds before the signal aborts. A paused process also
 * passes, because its kernel accepts the connection.
 */
export async function accepts({ host, port }: Address, signal?: AbortSignal): Promise<boolean> {
  const socket = connect({ host, port });
  try {
    await once(socket, 'connect', { signal });
    return true;
  } catch {
    return false;
  } finally {
    socket.destroy();
  }
}

/** Ends a connection with RST, if it is in a state in which the kernel can send one. */
export function resetSocket(socket: Socket): void {
  if (socket.connecting || !socket.writable) socket.destroy();
  else socket.resetAndDestroy();
}
