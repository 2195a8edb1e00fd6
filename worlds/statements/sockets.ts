import { type OnReadOpts, Socket, type SocketConstructorOpts } from 'node:net';
import { pollAfterMessage } from './busy-poll.ts';

const readBufferBytes = 64 * 1024;

/** Receives bytes in a buffer that is reused, unless it returns true to keep it. */
export type Receiver = (data: Buffer) => boolean;

/** Reading into one buffer saves an allocation and the work of a stream for each message. */
function createReader(receive: Receiver): OnReadOpts {
  let buffer = Buffer.allocUnsafeSlow(readBufferBytes);
  return {
    buffer: () => buffer,
    callback(size) {
      if (receive(buffer.subarray(0, size))) buffer = Buffer.allocUnsafeSlow(readBufferBytes);
      pollAfterMessage();
      return true;
    },
  };
}

/** Creates a socket that is not connected yet. */
export function createSocket(receive: Receiver): Socket {
  return new Socket({ allowHalfOpen: true, onread: createReader(receive) }).setNoDelay();
}

/**
 * Takes over a socket that a server has accepted and paused. Node.js has `onread` only as an option
 * of the constructor, so the handle moves to a new socket.
 */
export function adoptSocket(accepted: Socket, receive: Receiver): Socket {
  const handle: unknown = Reflect.get(accepted, '_handle');
  const options = { handle, allowHalfOpen: true, onread: createReader(receive) };
  Reflect.set(accepted, '_handle', null);
  accepted.destroy();
  return new Socket(options as SocketConstructorOpts).setNoDelay();
}
