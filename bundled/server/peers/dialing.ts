import type { EventEmitter } from 'node:events';
import { type Socket, connect } from 'node:net';
import type { DialOptions } from './carrier.ts';

/** Opens the TCP connection that a carrier runs on. */
export function connectToPeer({ address }: DialOptions): Socket {
  return connect({ ...address, noDelay: true, keepAlive: true, keepAliveInitialDelay: 5000 });
}

/**
 * Watches a handshake until `finish` or `fail` is called. It also fails if the connection breaks,
 * the timeout passes or the signal aborts.
 */
export function watchHandshake(
  connection: EventEmitter,
  { timeoutMs, signal }: DialOptions,
  onFailure: (error: Error) => void,
): { readonly finish: () => void; readonly fail: (reason: string) => void } {
  const finish = (): void => {
    clearTimeout(deadline);
    signal.removeEventListener('abort', onAbort);
    connection.off('error', onError).off('close', onClose);
    connection.on('error', () => undefined);
  };
  const fail = (reason: string): void => {
    finish();
    onFailure(new Error(reason));
  };
  const onAbort = (): void => fail('got told to stop');
  const onError = (error: Error): void => fail(`got ${error.message}`);
  const onClose = (): void => fail('got a closed connection');
  const deadline = setTimeout(() => fail(`got nothing for ${timeoutMs} ms`), timeoutMs);
  signal.addEventListener('abort', onAbort);
  connection.on('error', onError).on('close', onClose);
  return { finish, fail };
}
