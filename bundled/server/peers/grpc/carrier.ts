import { type ServerHttp2Stream, createServer } from 'node:http2';
import type { Socket } from 'node:net';
import { byteCodec } from '../../byte-codec.ts';
import {
  type InboundPeer,
  type Carrier,
  type Acceptor,
  type OutboundConnection,
  maxMessageBytes,
  maxUnreadBytes,
} from '../carrier.ts';
import { parseHelloHeaders } from '../hello-headers.ts';
import { decodeBatch, encodeBatchFrame } from './batch.ts';
import { type Call, deliverPath, dial } from './dial.ts';
import { emptyFrame, createGrpcFrameReader } from './frame-reader.ts';

/**
 * Implements the service of `peers.proto`: a stream of batches in one direction, and pongs in the
 * other. It uses `node:http2` directly, because the `@grpc/grpc-js` server crashes if a malformed
 * request is reset early.
 */
export const grpcCarrier: Carrier = {
  codec: byteCodec,
  dial: async (options) => wrapCall(await dial(options)),
  createAcceptor,
};

function wrapCall({ socket, stream }: Call): OutboundConnection {
  return {
    send(payloads) {
      const frame = encodeBatchFrame(payloads);
      stream.write(frame);
      return frame.length;
    },
    ping: () => void stream.write(emptyFrame),
    waitingBytes: () => stream.writableLength,
    listen(onPong, onClose) {
      stream.on('data', onPong);
      stream.on('close', () => {
        socket.destroy();
        onClose();
      });
    },
    close: () => void socket.destroy(),
  };
}

/**
 * The HTTP/2 flow-control window, with room for batches of several messages. With the default of 64
 * KB, a one-way partition would soon block both directions.
 */
const windowBytes = 4 * maxMessageBytes;

const permissionDenied = '7';
const unimplemented = '12';

function createAcceptor(): Acceptor {
  /** Keyed by remote address, because a session does not expose its socket. */
  const peers = new Map<string, InboundPeer>();
  const server = createServer({
    settings: { maxConcurrentStreams: 1, initialWindowSize: windowBytes },
  });
  server.on('session', (session) => {
    session.on('error', () => undefined);
    session.setLocalWindowSize(windowBytes);
  });
  server.on('stream', (stream: ServerHttp2Stream, headers) => {
    stream.on('error', () => undefined);
    const peer = peers.get(remoteAddressKey(stream.session?.socket));
    if (peer === undefined || stream.destroyed) return;
    if (headers[':path'] === deliverPath) {
      const reason = peer.handshake(parseHelloHeaders((name) => headers[name]));
      if (reason === null) serveStream(peer, stream);
      else rejectStream(stream, permissionDenied, reason);
    } else {
      rejectStream(stream, unimplemented, `expected ${deliverPath}`);
    }
  });
  return {
    take(socket, peer) {
      const name = remoteAddressKey(socket);
      peers.set(name, peer);
      socket.on('close', () => peers.delete(name));
      server.emit('connection', socket);
    },
    close: () => void server.close(),
  };
}

function remoteAddressKey(
  socket: Pick<Socket, 'remoteAddress' | 'remotePort'> | undefined,
): string {
  return `${socket?.remoteAddress ?? ''} ${socket?.remotePort ?? ''}`;
}

const responseHeaders = { ':status': 200, 'content-type': 'application/grpc' };

function rejectStream(stream: ServerHttp2Stream, status: string, reason: string): void {
  const trailers = { 'grpc-status': status, 'grpc-message': encodeURI(reason) };
  stream.respond({ ...responseHeaders, ...trailers }, { endStream: true });
}

function serveStream(peer: InboundPeer, stream: ServerHttp2Stream): void {
  stream.respond(responseHeaders, { waitForTrailers: true });
  stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '0' }));
  stream.on('end', () => stream.end());
  const reader = createGrpcFrameReader(windowBytes);
  stream.on('data', (chunk: Uint8Array) => {
    peer.recordTraffic(0, chunk.length);
    try {
      reader.push(chunk);
      while (peer.isAccepted()) {
        const frame = reader.next();
        if (frame === null) return;
        const batch = decodeBatch(frame);
        peer.recordTraffic(Math.max(1, batch.length), 0);
        for (const message of batch) if (peer.isAccepted()) peer.message(message);
        if (batch.length > 0) continue;
        if (stream.writableLength <= maxUnreadBytes) stream.write(emptyFrame);
        else peer.disconnect();
      }
    } catch {
      peer.disconnect();
    }
  });
}
