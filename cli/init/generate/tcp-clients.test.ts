import { once } from 'node:events';
import { symlinkSync } from 'node:fs';
import { createRequire } from 'node:module';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { Node } from '../../../core/cluster.ts';
import type { Client } from '../../../core/system.ts';
import { realClock } from '../../../api/real-clock.ts';
import { initProject } from './testing/init-project.ts';

/** Loaded by Node.js itself, which resolves the package by its name. */
const require = createRequire(import.meta.url);
const { loadSystem } =
  require('../../../systems/custom/load.ts') as typeof import('../../../systems/custom/load.ts');

/** Generates a client from examples, and connects it to a server that sends one reply to everything. */
async function connectGenerated(
  examples: string,
  reply: string,
  requests: string[] = [],
): Promise<Client> {
  const { folder, system } = await initProject({ 'README.md': `\`\`\`\n${examples}\n\`\`\`` });
  symlinkSync(join(import.meta.dirname, '../../../node_modules'), join(folder, 'node_modules'));
  const server = createServer((socket) => {
    socket.on('error', () => undefined);
    socket.on('data', (data) => {
      requests.push(data.toString());
      socket.write(`${reply}\r\n`);
    });
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => void server.close());
  const address = { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
  const node = { id: 'n1', addresses: { port: address } } as unknown as Node;
  const { driver } = await loadSystem(join(folder, system));
  return driver.connect(node, { settings: {}, timeoutMs: 10_000, clock: realClock });
}

describe.each([
  {
    examples: 'redis-cli -p 7001 SET a b\nredis-cli -p 7001 GET a',
    sent: '*3\r\n$3\r\nset\r\n$1\r\nk\r\n$1\r\n5\r\n',
    replies: { done: '+OK', five: '$1\r\n5', absent: '$-1', refusal: '-ERR leader not found' },
  },
  {
    examples: 'echo "PUT a b" | nc localhost 7001\necho "GET a" | nc localhost 7001',
    sent: 'PUT k 5\n',
    replies: { done: 'OK', five: 'VALUE 5', absent: 'NOT_FOUND', refusal: 'ERR leader not found' },
  },
  {
    examples: 'printf "SET|a|b" | nc localhost 7001\nprintf "GET|a" | nc localhost 7001',
    sent: 'SET|k|5\n',
    replies: { done: '+ok', five: '5', absent: '(nil)', refusal: 'redirect 7002' },
  },
])('the client generated from $examples', ({ examples, sent, replies }) => {
  it('sends a write', async () => {
    const requests: string[] = [];
    await using client = await connectGenerated(examples, replies.done, requests);
    expect(await client.invoke({ op: 'write', key: 'k', value: 5 })).toMatchObject({ phase: 'ok' });
    expect(requests).toEqual([sent]);
  });

  it.each([
    [replies.five, 5],
    [replies.absent, null],
  ])('reads %j', async (reply, value) => {
    await using client = await connectGenerated(examples, reply);
    const outcome = await client.invoke({ op: 'read', key: 'k', value: null });
    expect(outcome).toMatchObject({ phase: 'ok', value });
  });

  it('takes an error neither for a missing key nor for a definite failure', async () => {
    await using client = await connectGenerated(examples, replies.refusal);
    expect((await client.invoke({ op: 'read', key: 'k', value: null })).phase).toBe('fail');
    expect((await client.invoke({ op: 'write', key: 'k', value: 5 })).phase).toBe('info');
  });
});
