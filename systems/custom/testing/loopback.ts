import { once } from 'node:events';
import type { AddressInfo, Server } from 'node:net';
import type { ClientOptions } from '../clients/client-options.ts';
import { toPeer } from '../nodes.ts';
import { systemClock } from '../system-clock.ts';

/** Starts a server on a free port of 127.0.0.1, and resolves with that port. */
export async function listen(server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return (server.address() as AddressInfo).port;
}

/** Returns the options of a client of this port, with a timeout that no test reaches. */
export function createClientOptions(port: number): ClientOptions {
  const node = toPeer('n1', { port: { host: '127.0.0.1', port } });
  return { node, timeoutMs: 300_000, clock: systemClock };
}
