import { once } from 'node:events';
import { type Socket, connect } from 'node:net';
import type { Address } from '../../../../core/cluster/cluster.ts';
import { messageOf } from '../../../../core/message-of.ts';
import { createByteBuffer } from '../../../../core/wire/byte-buffer.ts';
import { encodeHeaders } from '../../../header-blocks.ts';
import {
  type Lost,
  connectionClosed,
  createRequestHeaders,
  disconnected,
  encodeGrpcFrame,
  formatAuthority,
} from '../grpc-call.ts';
import type { GrpcSession } from '../grpc-session.ts';
import { encodeFrames, encodePreface, takeFrame } from './frames.ts';
import { Streams } from './streams.ts';

/**
 * Connects to a server like `openGrpc`, but speaks HTTP/2 itself. `node:http2` creates a duplex
 * stream for each call, which costs about half as much CPU as etcd needs to serve it, and would
 * distort a benchmark. Rejects with the reason if connecting fails or times out.
 */
export async function openLoadSession(address: Address, timeoutMs: number): Promise<GrpcSession> {
  const { host, port } = address;
  const socket = connect({ host, port, noDelay: true });
  const timer = setTimeout(
    () => socket.destroy(new Error(`no answer within ${timeoutMs} ms`)),
    timeoutMs,
  );
  try {
    await once(socket, 'connect');
  } catch (cause) {
    throw new Error(`no connection to ${host}:${port}: ${messageOf(cause)}`, { cause });
  } finally {
    clearTimeout(timer);
  }
  return createSession(socket, formatAuthority(address));
}

function createSession(socket: Socket, authority: string): GrpcSession {
  const streams = new Streams();
  const received = createByteBuffer((size) => Buffer.allocUnsafe(size));
  const getHeaderBlock = createHeaderCache(authority);
  let isFlushDue = false;

  const close = (lost: Lost): void => {
    socket.destroy();
    streams.close(lost);
  };
  const flush = (): void => {
    isFlushDue = false;
    if (socket.destroyed) return;
    const frames = streams.takeOutput();
    if (frames.length > 0) socket.write(encodeFrames(frames));
    if (streams.isFinished) socket.destroy();
  };
  /** All frames of one event loop turn go out in one write. */
  const flushSoon = (): void => {
    if (isFlushDue || !(streams.hasOutput || streams.isFinished)) return;
    isFlushDue = true;
    setImmediate(flush);
  };

  socket.on('data', (chunk: Buffer) => {
    received.append(chunk);
    try {
      for (let frame = takeFrame(received); frame !== null; frame = takeFrame(received)) {
        streams.receive(frame);
      }
    } catch (error) {
      close({ kind: 'lost', reason: 'unclear', error: `invalid HTTP/2: ${messageOf(error)}` });
    }
    flushSoon();
  });
  socket.on('error', (error) => close({ ...disconnected, error: error.message }));
  socket.on('end', () => close(disconnected));
  socket.write(encodePreface());

  return {
    get isOpen() {
      return streams.isAccepting;
    },
    call({ path, body }, timeoutMs) {
      if (!streams.isAccepting) return Promise.resolve(connectionClosed);
      return new Promise((resolve) => {
        const stream = streams.add(getHeaderBlock(path), encodeGrpcFrame(body), (result) => {
          clearTimeout(timer);
          resolve(result);
        });
        const timer = setTimeout(() => {
          streams.expire(stream, timeoutMs);
          flushSoon();
        }, timeoutMs);
        flushSoon();
      });
    },
    close: () => close(disconnected),
  };
}

/** Creates a function that returns the encoded request headers for a method's path. */
function createHeaderCache(authority: string): (path: string) => Buffer {
  const blocks = new Map<string, Buffer>();
  return (path) => {
    const known = blocks.get(path);
    if (known !== undefined) return known;
    const headers = { ':scheme': 'http', ':authority': authority, ...createRequestHeaders(path) };
    const block = encodeHeaders(headers);
    blocks.set(path, block);
    return block;
  };
}
