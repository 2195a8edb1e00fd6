import type { Socket } from 'node:net';
import { messageOf } from '../../../../core/message-of.ts';
import { createFrameReader } from '../../../../core/wire/frame.ts';
import type { DialOptions } from '../carrier.ts';
import { connectToPeer, watchHandshake } from '../dialing.ts';
import { frameKinds, encodeHelloFrame, maxHandshakeBytes, decodeRefusalReason } from './frames.ts';

/**
 * Connects and performs the handshake. Resolves with a socket that is ready for messages and has no
 * listeners yet.
 */
export function dial(options: DialOptions): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const socket = connectToPeer(options);
    const reader = createFrameReader(maxHandshakeBytes);
    const { finish, fail } = watchHandshake(socket, options, (error) => {
      socket.off('data', onData).destroy();
      reject(error);
    });
    const onData = (chunk: Buffer): void => {
      try {
        reader.push(chunk);
        const frame = reader.next();
        if (frame === null) return;
        if (frame[0] === frameKinds.welcome) {
          finish();
          socket.off('data', onData);
          resolve(socket);
          return;
        }
        fail(
          frame[0] === frameKinds.refusal
            ? `got refused: ${decodeRefusalReason(frame)}`
            : 'got noise',
        );
      } catch (error) {
        fail(`got noise: ${messageOf(error)}`);
      }
    };
    socket.on('data', onData);
    socket.once('connect', () => socket.write(encodeHelloFrame(options.hello)));
  });
}
