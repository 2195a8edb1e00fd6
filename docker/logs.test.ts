import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import Docker from 'dockerode';
import { expect, it } from 'vitest';
import { streamOutput } from './logs.ts';

function createFrame(second: number, line: string, stream = 1): Buffer {
  const payload = Buffer.from(`2030-01-01T00:00:0${second}.000000000Z ${line}\n`);
  const header = Buffer.alloc(8);
  header.writeUInt8(stream);
  header.writeUInt32BE(payload.length, 4);
  return Buffer.concat([header, payload]);
}

/** A real daemon cannot be made to break a stream, so a server plays back these frames. */
async function read(...outputs: readonly Buffer[][]): Promise<string> {
  await using server = createServer(({ url = '' }, response) => {
    response.end(Buffer.concat(outputs[Number(url.split('/')[2])] ?? []));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const docker = new Docker({ protocol: 'http', host: '127.0.0.1', port });
  return await text(streamOutput(outputs.map((_, at) => docker.getContainer(String(at)))));
}

it('the output of several containers is merged by time, whatever its size', async () => {
  const long = 'é'.repeat(1 << 20);
  const merged = await read([createFrame(1, 'z'), createFrame(3, long)], [createFrame(2, 'a b')]);
  expect(merged).toBe(`z\na b\n${long}\n`);
});

it('incomplete output is an error', async () => {
  await expect(read([createFrame(1, 'cut').subarray(0, -1)])).rejects.toThrow('middle of a frame');
  await expect(read([createFrame(1, 'damaged log', 3)])).rejects.toThrow('damaged log');
});
