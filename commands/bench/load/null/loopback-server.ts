import { createServer } from 'node:net';
import type { Address } from '../../../../core/cluster/cluster.ts';
import { createRequestParser } from '../../../../core/wire/resp-request.ts';

/** The server of the `loopback` system: GET and SET on a map, over RESP. */
const { host, port } = JSON.parse(process.argv[2] ?? '{}') as Address;
const values = new Map<string, string>();

function handleRequest([name, key = '', value]: readonly string[]): string {
  if (name === 'SET' && value !== undefined) {
    values.set(key, value);
    return '+OK\r\n';
  }
  if (name !== 'GET') return `-ERR expected GET or SET\r\n`;
  const found = values.get(key);
  return found === undefined ? '$-1\r\n' : `$${found.length}\r\n${found}\r\n`;
}

createServer({ noDelay: true }, (socket) => {
  const parser = createRequestParser(undefined, (bytes, start, end) =>
    Buffer.from(bytes.buffer, bytes.byteOffset + start, end - start).toString('latin1'),
  );
  socket.on('error', () => socket.destroy());
  socket.on('data', (chunk: Buffer) => {
    try {
      parser.push(chunk);
      let responses = '';
      for (let request = parser.next(); request !== null; request = parser.next()) {
        responses += handleRequest(request);
      }
      if (responses !== '') socket.write(responses, 'latin1');
    } catch {
      // Drop clients that do not speak RESP.
      socket.destroy();
    }
  });
}).listen(port, host);
