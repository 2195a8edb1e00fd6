import { once } from 'node:events';
import type { Socket } from 'node:net';
import { unescape } from 'node:querystring';
import {
  type GrpcChannel,
  type GrpcService,
  type MethodDescriptor,
  findMethod,
} from '../clients/grpc-service.ts';
import { grpcStatusNames } from '../clients/grpc-status.ts';
import { explainConnectionError } from '../tls.ts';
import { Http2Connection } from './http2.ts';

/** A flag for compression, and the length (grpc, `doc/PROTOCOL-HTTP2.md`). */
const prefixBytes = 5;

/** Opens a gRPC channel without timers on a socket that is connecting, or resolves with why it could not. */
export async function openSocketChannel(
  socket: Socket,
  service: GrpcService,
  { scheme, authority }: Readonly<Record<'scheme' | 'authority', string>>,
  connecting: AbortSignal,
): Promise<GrpcChannel | string> {
  try {
    await once(socket, 'connect', { signal: connecting });
  } catch (error) {
    socket.destroy();
    return explainConnectionError(error);
  }
  const connection = new Http2Connection(socket);
  return {
    isUsable: () => connection.isUsable(),
    close: () => void socket.destroy(),
    async call({ method, message, metadata }, signal) {
      const { path, requestSerialize, responseDeserialize, responseStream } = findMethod(
        service,
        method,
      ) as MethodDescriptor;
      const common = {
        ':method': 'POST',
        ':scheme': scheme,
        ':path': path,
        ':authority': authority,
        'content-type': 'application/grpc',
        te: 'trailers',
      };
      signal.addEventListener('abort', () => socket.destroy(signal.reason as Error), {
        once: true,
      });
      try {
        const request = Buffer.concat([Buffer.alloc(prefixBytes), requestSerialize(message)]);
        request.writeUInt32BE(request.length - prefixBytes, 1);
        const { headers, body } = await connection.request({ ...common, ...metadata }, request);
        const status = grpcStatusNames[Number.parseInt(headers['grpc-status'] ?? '')];
        if (status === undefined)
          return new Error(
            `expected a gRPC status, got only HTTP status ${String(headers[':status'])}`,
          );
        if (status !== 'OK')
          return { status, body: {}, text: unescape(headers['grpc-message'] ?? ''), headers };
        const messages = splitMessages(body).map((each) => responseDeserialize(each));
        if (responseStream) return { answer: messages };
        if (messages.length === 1) return { answer: messages[0] };
        return new Error(`expected one message with the status OK, got ${messages.length}`);
      } catch (error) {
        return error as Error;
      }
    },
  };
}

function splitMessages(body: Buffer): readonly Buffer[] {
  const messages: Buffer[] = [];
  for (let start = 0; start < body.length;) {
    const hasPrefix = body[start] === 0 && start + prefixBytes <= body.length;
    const end = hasPrefix ? start + prefixBytes + body.readUInt32BE(start + 1) : Infinity;
    if (end > body.length)
      throw new Error('expected whole, uncompressed messages with the status OK');
    messages.push(body.subarray(start + prefixBytes, end));
    start = end;
  }
  return messages;
}
