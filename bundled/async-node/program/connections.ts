import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { NodeConnection, NodeEnv } from '../env.ts';
import type { Frame, Socket, SocketEvents, Sockets } from '../platform.ts';

export type Connections = Pick<NodeEnv, 'connect' | 'listen'>;

/** Creates a node's connections on the sockets of its world. */
export function createConnections(sockets: Sockets, assertNode: (to: NodeId) => void): Connections {
  return {
    listen: (handler, service = '') =>
      sockets.listen(service, (from, socket) => {
        const { connection, events } = wrapSocket(from, socket);
        handler(connection);
        return events;
      }),
    connect: (to, service = '') =>
      new Promise((resolve, reject) => {
        assertNode(to);
        let events: SocketEvents | undefined;
        const socket = sockets.connect(to, service, {
          open() {
            const wrapped = wrapSocket(to, socket);
            ({ events } = wrapped);
            resolve(wrapped.connection);
          },
          data: (frame) => events?.data(frame),
          close(code) {
            if (events === undefined) reject(createError('connect', code ?? 'ECONNREFUSED', to));
            else events.close(code);
          },
        });
      }),
  };
}

function wrapSocket(
  peer: NodeId,
  socket: Socket,
): { readonly connection: NodeConnection; readonly events: SocketEvents } {
  const waiting: Frame[] = [];
  let onData: ((data: Frame) => unknown) | undefined;
  let onClose: ((error?: Error) => unknown) | undefined;
  let isClosed = false;
  /** Present from the end of the connection until the handler is told. */
  let ending: { readonly error?: Error } | undefined;
  const flush = (): void => {
    while (onData !== undefined && waiting.length > 0) onData(waiting.shift() as Frame);
    if (ending === undefined || onClose === undefined) return;
    const { error } = ending;
    ending = undefined;
    onClose(error);
  };
  const flushLater = (): void => {
    if (waiting.length > 0 || ending !== undefined) setImmediate(flush);
  };
  return {
    connection: {
      peer,
      send(data) {
        if (typeof data !== 'string' && !((data as unknown) instanceof Uint8Array)) {
          throw new TypeError(`expected a string or a Uint8Array to send, got ${typeof data}`);
        }
        if (!isClosed) socket.send(data);
      },
      close() {
        waiting.length = 0;
        if (isClosed) return;
        isClosed = true;
        socket.close();
        ending = {};
        flushLater();
      },
      onData(handler) {
        onData = handler;
        flushLater();
      },
      onClose(handler) {
        onClose = handler;
        flushLater();
      },
    },
    events: {
      data(frame) {
        if (isClosed) return;
        waiting.push(typeof frame === 'string' ? frame : Buffer.from(frame));
        flush();
      },
      close(code) {
        if (isClosed) return;
        isClosed = true;
        ending = code === undefined ? {} : { error: createError('read', code, peer) };
        flush();
      },
    },
  };
}

function createError(syscall: string, code: string, address: NodeId): Error {
  return Object.assign(new Error(`${syscall} ${code} ${address}`), { code, syscall, address });
}
