// Connections between async nodes over TCP. A frame is its length, a byte that tells text from bytes,
// and its content. A client first names itself and a service, and the server confirms with an empty frame.
import { type Socket as TcpSocket, connect, createServer } from 'node:net';
import type { Address } from '../../../core/cluster/cluster.ts';
import type { NodeId } from '../../../core/cluster/node-id.ts';
import { listen } from '../../server/listen.ts';
import type { Frame, Socket, SocketEvents, Sockets } from '../platform.ts';

const headerBytes = 5;

/** Starts to listen at the node's own address. `addresses` has those of all nodes. */
export async function openSockets(
  self: NodeId,
  addresses: Readonly<Record<NodeId, Address>>,
): Promise<Sockets> {
  const listeners = new Map<string, Parameters<Sockets['listen']>[1]>();
  const server = createServer({ noDelay: true }, (tcp) => {
    let events: SocketEvents | undefined;
    const socket = wrap(tcp, {
      data(frame) {
        if (events !== undefined) {
          events.data(frame);
          return;
        }
        const [from = '', ...service] = String(frame).split(' ');
        const accept = listeners.get(service.join(' '));
        if (accept === undefined || !Object.hasOwn(addresses, from)) {
          tcp.destroy();
          return;
        }
        socket.send('');
        events = accept(from, socket);
      },
      close: (code) => events?.close(code),
    });
  });
  await listen(server, addresses[self] as Address);
  return {
    listen: (service, accept) => void listeners.set(service, accept),
    connect(to, service, events) {
      let isOpen = false;
      const socket = wrap(connect({ ...(addresses[to] as Address), noDelay: true }), {
        data(frame) {
          if (isOpen) events.data(frame);
          else events.open();
          isOpen = true;
        },
        close: (code) => events.close(isOpen || code === 'ETIMEDOUT' ? code : 'ECONNREFUSED'),
      });
      socket.send(`${self} ${service}`);
      return socket;
    },
  };
}

function wrap(tcp: TcpSocket, events: SocketEvents): Socket {
  let code: string | undefined;
  let header: Buffer | null = null;
  tcp.on('error', (error: NodeJS.ErrnoException) => {
    code = error.code === 'ETIMEDOUT' ? error.code : 'ECONNRESET';
  });
  // Each event gets a separate callback, as in the simulator.
  tcp.on('close', () => setImmediate(() => events.close(code)));
  tcp.on('readable', () => {
    for (;;) {
      header ??= tcp.read(headerBytes) as Buffer | null;
      // A shorter piece is the rest of a stream that has ended.
      if (header?.length !== headerBytes) return;
      const length = header.readUInt32BE();
      const content = length === 0 ? Buffer.alloc(0) : (tcp.read(length) as Buffer | null);
      if (content?.length !== length) return;
      const frame = header[4] === 1 ? content.toString() : content;
      header = null;
      setImmediate(() => events.data(frame));
    }
  });
  return { send: (frame) => void tcp.write(encodeFrame(frame)), close: () => void tcp.end() };
}

function encodeFrame(frame: Frame): Buffer {
  const content = Buffer.from(frame);
  const header = Buffer.alloc(headerBytes, typeof frame === 'string' ? 1 : 0);
  header.writeUInt32BE(content.length);
  return Buffer.concat([header, content]);
}
