/*
 * The driver connects to the addresses in the replica set's configuration, which may exist only
 * inside the cluster. Its one way to take another route is a SOCKS5 proxy (RFC 1928).
 */
import { once } from 'node:events';
import { type AddressInfo, type Socket, connect, createServer } from 'node:net';
import { pipeline } from 'node:stream/promises';
import type { Address, ClusterPeer } from '../types.ts';

export interface MemberProxy extends Address {
  /** Also ends the open connections. */
  close(): void;
}

const host = '127.0.0.1';
const noAuthentication = Buffer.from([5, 0]);
const succeeded = Buffer.from([5, 0, 0, 1, 0, 0, 0, 0, 0, 0]);
const ipv4 = 1;

/** Starts a proxy that leads to the members' internal addresses, and to nothing else. */
export async function startMemberProxy(members: readonly ClusterPeer[]): Promise<MemberProxy> {
  const closing = new AbortController();
  const server = createServer({ noDelay: true }, (client) => {
    client.on('error', () => undefined);
    forward(client, members, closing.signal).catch(() => client.destroy());
  });
  await once(server.listen(0, host), 'listening');
  return {
    host,
    port: (server.address() as AddressInfo).port,
    close() {
      server.close();
      closing.abort();
    },
  };
}

async function forward(
  client: Socket,
  members: readonly ClusterPeer[],
  closed: AbortSignal,
): Promise<void> {
  // A separate signal avoids a warning about the number of listeners.
  const signal = AbortSignal.any([closed]);
  const address = await readDestination(client, signal);
  const member = members.find(({ internal }) => internal.address === address);
  if (member === undefined) throw new Error(`expected the address of a member, got ${address}`);
  const server = connect({ host: member.host, port: member.port, noDelay: true });
  client.write(succeeded);
  await pipeline(client, server, client, { signal });
}

/** Reads the client's handshake, and returns the `host:port` that it asks for. */
async function readDestination(client: Socket, signal: AbortSignal): Promise<string> {
  const read = async (length: number): Promise<Buffer> => {
    for (;;) {
      const bytes = client.read(length) as Buffer | null;
      if (bytes !== null) return bytes;
      await once(client, 'readable', { signal });
    }
  };
  const methodCount = (await read(2)).readUInt8(1);
  await read(methodCount);
  client.write(noAuthentication);
  const type = (await read(4)).readUInt8(3);
  if (type !== ipv4) throw new Error(`expected an IPv4 address, got the address type ${type}`);
  const destination = await read(6);
  return `${destination.subarray(0, 4).join('.')}:${destination.readUInt16BE(4)}`;
}
