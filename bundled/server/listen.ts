import type { Server } from 'node:net';
import type { Address } from '../../core/cluster/cluster.ts';

/** Starts listening. Rejects if the port cannot be bound. */
export function listen(server: Server, address: Address): Promise<void> {
  return new Promise((resolve, reject) => {
    server.once('error', reject);
    server.listen({ port: address.port, host: address.host, backlog: 1024 }, () => {
      server.off('error', reject);
      // A later accept may fail (EMFILE). That connection is lost, but the server keeps running.
      server.on('error', () => undefined);
      resolve();
    });
  });
}
