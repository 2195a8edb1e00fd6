import { createServer } from 'node:http2';
import { connect } from 'node:net';
import { expect, it } from 'vitest';
import { type GrpcChannel, loadService } from '../clients/grpc-service.ts';
import { listen } from '../testing/loopback.ts';
import { openSocketChannel } from './grpc-channel.ts';

const service = loadService(
  { proto: 'testing/kv.proto', service: 'kv.v1.Ranges' },
  `${import.meta.dirname}/..`,
);
/** A flag, a length, and a row whose name is one letter. */
const encodeRow = (name: string): string => `\0\0\0\0\x03\x0a\x01${name}`;
const toRow = (name: string): object => ({ name: Buffer.from(name) });

it.each([
  ['no message', '', '0', { answer: [] }],
  ['two messages', encodeRow('a') + encodeRow('b'), '0', { answer: [toRow('a'), toRow('b')] }],
  ['a message and an error', encodeRow('a'), '14', { status: 'UNAVAILABLE' }],
  ['half of a message', encodeRow('a').slice(0, -1), '0', expect.any(Error)],
])('the simulated channel reads a stream with %s', async (_, body, status, expected) => {
  await using server = createServer((_request, response) => {
    response.addTrailers({ 'grpc-status': status });
    response.end(body);
  });
  const socket = connect({ host: '127.0.0.1', port: await listen(server) });
  using _socket = { [Symbol.dispose]: () => void socket.destroy() };
  const { signal } = new AbortController();
  const origin = { scheme: 'http', authority: 'node' };
  const channel = (await openSocketChannel(socket, service, origin, signal)) as GrpcChannel;
  const result = await channel.call({ method: 'ListRows', message: {}, metadata: {} }, signal);
  expect({ result }).toMatchObject({ result: expected as unknown });
});
