import { type Socket, createServer } from 'node:net';
import { Readable } from 'node:stream';
import { expect, it, onTestFinished } from 'vitest';
import type { Outcome } from '../../core/history/event.ts';
import { http } from './clients/http-requests.ts';
import { program } from './clients/program.ts';
import { resp, shell, tcp } from './clients/text-requests.ts';
import { createClients } from './driver.ts';
import { maxResponseBytes } from './response-limit.ts';
import { ResponseReader } from './simulated/http1-response.ts';
import { createClientOptions, listen } from './testing/loopback.ts';

const part = Buffer.alloc(2 ** 20, '7');
const partCount = maxResponseBytes / part.length + 1;
const httpHead = `HTTP/1.1 200 OK\r\nContent-Length: ${2 * maxResponseBytes}\r\n\r\n`;
const flood = `head -c ${partCount * part.length} /dev/zero`;

async function write(
  client: Parameters<typeof createClients>[0]['client'],
  head = '',
): Promise<Outcome> {
  const respond = (socket: Socket): void =>
    void Readable.from([head, ...Array<Buffer>(partCount).fill(part)]).pipe(socket);
  const server = createServer({ allowHalfOpen: true }, (socket) => {
    socket.on('error', () => undefined).once('data', () => respond(socket));
  });
  onTestFinished(() => void server.close());
  const clients = createClients({ client }, '.');
  await using connected = await clients.connect(createClientOptions(await listen(server)));
  return await connected.invoke({ op: 'write', key: 'k', value: 1 });
}

it.each([
  ['http', http({ write: 'PUT /{key} {value}' }), httpHead],
  ['tcp', tcp({ write: 'PUT {key} {value}' }), ''],
  ['resp', resp({ write: 'SET {key} {value}' }), `*2\r\n$${maxResponseBytes}\r\n`],
  ['shell', shell({ write: `echo OK; ${flood}` }), ''],
  [
    'program',
    program(['sh', '-c', `read a; echo '{"id":0,"ok":null}'; read a; ${flood}`], ['write']),
    '',
  ],
])('a response beyond the limit leaves a write of %s indeterminate', async (_, client, head) => {
  expect(await write(client, head)).toMatchObject({
    phase: 'info',
    error: expect.stringContaining('at most 64 MiB') as string,
  });
});

it('the simulated HTTP client has the same limit', () => {
  const reader = new ResponseReader('GET');
  reader.read(Buffer.from(httpHead));
  expect(() => {
    for (let count = 0; count < partCount; count++) reader.read(part);
  }).toThrow('at most 64 MiB');
});
