import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { describe, expect, it, onTestFinished } from 'vitest';
import { encodeHeaders } from '../../../header-blocks.ts';
import type { CallResult } from '../grpc-call.ts';
import { type Frame, encodeFrames, flags, frameTypes } from './frames.ts';
import { openLoadSession } from './load-session.ts';

// `grpc-session.test.ts` tests this client against a real HTTP/2 server.

/** Makes one call to a server that responds with these bytes and closes the connection. */
async function callWithResponse(response: Buffer): Promise<CallResult> {
  const server = createServer((socket) => {
    socket.on('error', () => undefined);
    socket.on('data', (chunk) => {
      if (chunk.includes('request')) socket.end(response);
    });
  });
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const session = await openLoadSession({ host: '127.0.0.1', port }, 300_000);
  return session.call({ path: '/test.Echo/Say', body: Buffer.from('request') }, 300_000);
}

function createFrame(type: number, frameFlags: number, payload: Iterable<number>): Frame {
  return { type, flags: frameFlags, streamId: 1, payload: Buffer.from([...payload]) };
}

const { headers, data, continuation } = frameTypes;
const last = flags.endHeaders | flags.endStream;
const success = encodeFrames([
  createFrame(headers, flags.endHeaders, encodeHeaders({ ':status': '200' })),
  createFrame(data, 0, [0, 0, 0, 0, 1, 42]),
  createFrame(headers, last, encodeHeaders({ note: 'x'.repeat(300), 'grpc-status': '0' })),
]);

describe('the HTTP/2 client for load', () => {
  it('reports success only after the last byte of the response', async () => {
    expect(await callWithResponse(success)).toEqual({ kind: 'ok', body: Buffer.of(42) });
    for (const length of [0, 5, 30, 37, 46, success.length - 1]) {
      expect(await callWithResponse(success.subarray(0, length))).toMatchObject({ kind: 'lost' });
    }
  });

  it.each<[string, Buffer | Frame]>([
    ['an HTTP/1 response', Buffer.from('HTTP/1.1 400 Bad Request\r\n\r\n')],
    ['an unknown header index', createFrame(headers, last, [0xff, 0])],
    ['a truncated header', createFrame(headers, last, [0, 5, 97])],
    ['an endless integer', createFrame(headers, last, [0xff, 0xff, 0xff, 0xff, 0xff, 0xff])],
    ['an invalid Huffman code', createFrame(headers, last, [8, 0x83, 0xff, 0xff, 0xff])],
    ['an interrupted header block', createFrame(headers, 0, [])],
    ['a continuation without headers', createFrame(continuation, flags.endHeaders, [])],
    ['too much padding', createFrame(data, flags.padded, [9, 0])],
  ])('trusts nothing after %s', async (_, start) => {
    const bytes = Buffer.isBuffer(start) ? start : encodeFrames([start]);
    expect(await callWithResponse(Buffer.concat([bytes, success]))).toMatchObject({
      kind: 'lost',
      reason: 'unclear',
    });
  });
});
