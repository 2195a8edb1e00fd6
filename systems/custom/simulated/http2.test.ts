import { once } from 'node:events';
import { createServer } from 'node:http2';
import { type AddressInfo, connect } from 'node:net';
import { expect, it } from 'vitest';
import { Http2Connection } from './http2.ts';

it('exchanges bodies beyond the windows, long headers and trailers with a server of Node.js', async () => {
  const long = 'header '.repeat(5000).trim();
  await using server = createServer(
    { settings: { initialWindowSize: 70_000 } },
    (request, response) => {
      if (request.url === '/reset') {
        request.stream.close(8);
        return;
      }
      response.setHeader('long', long);
      response.addTrailers({ path: request.url });
      request.pipe(response);
    },
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const socket = connect({
    host: '127.0.0.1',
    port: (server.address() as AddressInfo).port,
    noDelay: true,
  });
  using _socket = { [Symbol.dispose]: () => void socket.destroy() };
  const connection = new Http2Connection(socket);
  const post = (path: string, body: Buffer) =>
    connection.request(
      { ':method': 'POST', ':scheme': 'http', ':authority': 'node', ':path': path },
      body,
    );

  for (const length of [1, 200_000, 127, 255]) {
    const path = '/'.repeat(Math.min(length, 1000));
    const sent = Buffer.alloc(length, 'abcdefg');
    const { headers, body } = await post(path, sent);
    expect(headers).toMatchObject({ ':status': '200', long, path });
    expect(body.equals(sent)).toBe(true);
  }
  await expect(post('/reset', Buffer.alloc(1))).rejects.toThrow('reset the stream with code 8');
});
