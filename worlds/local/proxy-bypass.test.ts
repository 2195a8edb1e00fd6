import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { expect, it } from 'vitest';
import type { Network } from '../../core/cluster/cluster.ts';
import { askLsofForRemotePorts, detectBypasses } from './proxy-bypass.ts';

/** Opens a server, and connects this process to it. */
async function openConnection() {
  const server = createServer((socket) => socket.resume()).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const address = { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
  const client = connect(address);
  await once(client, 'connect');
  return {
    address,
    async [Symbol.asyncDispose]() {
      client.end();
      await server[Symbol.asyncDispose]();
    },
  };
}

it("a link is bypassed if its sender is connected to the receiver's own port", async () => {
  await using connection = await openConnection();
  const network = detectBypasses(
    {} as Network,
    [
      { id: 'n1', pids: () => Promise.resolve([process.pid]) },
      { id: 'n3', pids: () => Promise.resolve([process.ppid]) },
    ],
    { n2: { peer: connection.address }, n3: { peer: { host: '127.0.0.1', port: 1 } } },
  );
  expect(await network.findBypasses?.()).toEqual([{ from: 'n1', to: 'n2' }]);
});

it.skipIf(spawnSync('lsof', ['-v']).error !== undefined)(
  'lsof finds the connection too',
  async () => {
    await using connection = await openConnection();
    expect(await askLsofForRemotePorts([process.pid])).toContain(connection.address.port);
  },
);
