import { connect } from 'node:net';
import type { Address } from '../../core/cluster/cluster.ts';
import { HttpCodec } from './http/codec.ts';

/**
 * Sends an HTTP request on a separate connection, and discards the reply. Resolves when the server has
 * answered or the connection has ended.
 */
export function sendCopy(request: Buffer, target: Address, signal: AbortSignal): Promise<void> {
  const codec = new HttpCodec();
  for (let at = 0; at < request.length;) at = codec.scanRequest(request, at);
  return new Promise((resolve) => {
    const socket = connect({ ...target, signal });
    socket.on('error', () => undefined).on('close', () => resolve());
    socket.on('data', (data: Buffer) => {
      for (let at = 0; at < data.length && codec.opaqueReason === null;) {
        at = codec.scanReply(data, at);
        if (codec.replyProgress === 'answered') resolve();
      }
      if (codec.unanswered === 0 || codec.opaqueReason !== null) socket.destroy();
    });
    socket.write(request);
  });
}
