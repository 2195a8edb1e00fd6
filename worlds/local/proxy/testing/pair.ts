import { once } from 'node:events';
import { type Server, type Socket, connect, createServer } from 'node:net';
import type { Address, Link } from '../../../../core/cluster/cluster.ts';
import { eventually } from '../../../../core/testing/eventually.ts';
import { listen } from '../forwarder.ts';
import { type Mesh, openMesh } from '../mesh.ts';

export const forward: Link = { from: 'a', to: 'b' };
export const back: Link = { from: 'b', to: 'a' };

/** Two nodes, where a connects to b through a mesh of two links. */
export interface Pair {
  readonly mesh: Mesh;
  readonly server: Server;
  readonly dial: Address;
  /** Every connection that reached b, with the data received on it. */
  readonly arrivals: readonly { readonly socket: Socket; readonly text: () => string }[];
}

const opened: (Socket | Server)[] = [];

/** Closes all sockets and servers that the tests opened. */
export function closePairs(): void {
  for (const each of opened.splice(0)) {
    if ('destroy' in each) each.destroy();
    else each.close();
  }
}

/** Starts a server and the proxies of one link to it. */
export async function openPair(): Promise<Pair> {
  const arrivals: { socket: Socket; text: () => string }[] = [];
  const server = createServer({ allowHalfOpen: true, noDelay: true }, (socket) => {
    opened.push(socket);
    socket.on('error', () => undefined);
    arrivals.push({ socket, text: gather(socket) });
  });
  opened.push(server);
  const ports = { peer: await listen(server) };
  const mesh = await openMesh([
    { link: forward, ports },
    { link: back, ports: {} },
  ]);
  const dial = mesh.dial[0]?.ports.peer;
  if (dial === undefined) throw new Error('expected an address to dial');
  return { mesh, server, dial, arrivals };
}

/** Collects what a socket receives, and returns a function that reads the text so far. */
function gather(socket: Socket): () => string {
  let text = '';
  socket.on('data', (bytes: Buffer) => {
    text += bytes.toString();
  });
  return () => text;
}

export async function connectTo(address: Address): Promise<Socket> {
  const socket = connect({ ...address, noDelay: true, allowHalfOpen: true });
  opened.push(socket);
  socket.on('error', () => undefined);
  await once(socket, 'connect');
  return socket;
}

/** Opens a connection through the proxy, by default of a new pair. Returns both ends and what they received. */
export async function connected(given?: Pair) {
  const pair = given ?? (await openPair());
  const before = pair.arrivals.length;
  const near = await connectTo(pair.dial);
  await eventually('the connection to arrive', () => pair.arrivals.length > before);
  const arrival = pair.arrivals[before]!;
  return { pair, near, far: arrival.socket, heard: arrival.text, replies: gather(near) };
}
