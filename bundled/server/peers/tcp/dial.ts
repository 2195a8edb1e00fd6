import { type Socket, connect } from 'node:net';
import { messageOf } from '../../../../core/message-of.ts';
import { createFrameReader } from '../../../../core/wire/frame.ts';
import type { DialOptions } from '../carrier.ts';
import { frameKinds, encodeHelloFrame, maxHandshakeBytes, decodeRefusalReason } from './frames.ts';

/**
 * Connects and performs the handshake. Resolves with a socket that is ready for messages and has no
 * listeners yet.
 */
export function dial({ address, hello, timeoutMs, signal }: DialOptions): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const socket = connect({
      ...address,
      noDelay: true,
      keepAlive: true,
      keepAliveInitialDelay: 5000,
    });
    const reader = createFrameReader(maxHandshakeBytes);
    const fail = (reason: string): void => {
      cleanUp();
      socket.destroy();
      reject(new Error(reason));
    };
    const onAbort = (): void => fail('got told to stop');
    const onError = (error: Error): void => fail(`got ${error.message}`);
    const onClose = (): void => fail('got a closed connection');
    const onData = (chunk: Buffer): void => {
      try {
        reader.push(chunk);
        const frame = reader.next();
        if (frame === null) return;
        if (frame[0] === frameKinds.welcome) {
          cleanUp();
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
    const cleanUp = (): void => {
      clearTimeout(deadline);
      signal.removeEventListener('abort', onAbort);
      socket.off('error', onError).off('close', onClose).off('data', onData);
      socket.on('error', () => undefined);
    };
    const deadline = setTimeout(() => fail(`got nothing for ${timeoutMs} ms`), timeoutMs);
    signal.addEventListener('abort', onAbort);
    socket.on('error', onError).on('close', onClose).on('data', onData);
    socket.once('connect', () => socket.write(encodeHelloFrame(hello)));
  });
}
