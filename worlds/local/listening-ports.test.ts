import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { afterEach, it, vi } from 'vitest';
import { listListeningPorts } from './listening-ports.ts';

const hasLsof = spawnSync('lsof', ['-v']).error === undefined;

afterEach(() => vi.unstubAllEnvs());

it.for(['', 'macos'])(
  'a process is found to listen on the port of its server, not of its client (platform "%s")',
  async (platform, { expect, skip }) => {
    skip(platform === 'macos' && !hasLsof, 'lsof is not installed');
    vi.stubEnv('DTEST_PLATFORM', platform);
    const before = await listListeningPorts([process.pid]);
    await using server = createServer((socket) => socket.resume()).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const { port } = server.address() as AddressInfo;
    const client = connect(port, '127.0.0.1');
    await once(client, 'connect');
    const after = await listListeningPorts([process.pid]);
    client.end();
    expect(after.filter((each) => !before.includes(each))).toEqual([port]);
  },
);
