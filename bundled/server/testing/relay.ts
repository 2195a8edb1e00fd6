import { type Socket, connect, createServer } from 'node:net';
import type { Address } from '../../../core/cluster/cluster.ts';

/** A TCP proxy to a node that can stall its existing connections in either direction. */
export interface Relay {
  /** Returns all bytes that clients have sent. */
  sent(): Buffer;
  /** Returns the number of connections accepted. */
  connections(): number;
  /** Stalls the existing connections in this direction. */
  hold(way: 'there' | 'back'): void;
  close(): void;
}

/** Starts a TCP proxy to `target` that records what clients send. */
export async function startRelay(listen: Address, target: Address): Promise<Relay> {
  const pairs: { readonly near: Socket; readonly far: Socket }[] = [];
  const sent: Buffer[] = [];
  const server = createServer({ noDelay: true }, (near) => {
    const far = connect({ ...target, noDelay: true });
    pairs.push({ near, far });
    near.on('data', (chunk: Buffer) => sent.push(chunk));
    near.on('error', () => far.destroy()).on('close', () => far.destroy());
    far.on('error', () => near.destroy()).on('close', () => near.destroy());
    near.pipe(far);
    far.pipe(near);
  });
  await new Promise<void>((resolve) => server.listen(listen.port, listen.host, resolve));
  return {
    sent: () => Buffer.concat(sent),
    connections: () => pairs.length,
    hold(way) {
      for (const { near, far } of pairs) {
        const [from, to] = way === 'there' ? [near, far] : [far, near];
        from.unpipe(to);
        from.removeAllListeners('data').pause();
      }
    },
    close() {
      for (const { near } of pairs) near.destroy();
      server.close();
    },
  };
}
