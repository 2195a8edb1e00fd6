import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { Server, createServer } from 'node:net';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { isLinux } from '../../core/host/platform.ts';
import { isPortFree, reservePorts } from './ports.ts';

describe('reserved ports', () => {
  it('are distinct and free, even across several blocks', async () => {
    await using block = await reservePorts(150);
    expect(new Set(block.ports).size).toBe(150);
    expect(await Promise.all(block.ports.map(isPortFree))).not.toContain(false);
  });

  it('are never shared by two concurrent runs', async () => {
    const blocks = await Promise.all(Array.from({ length: 12 }, () => reservePorts(30)));
    const ports = blocks.flatMap((block) => block.ports);
    expect(new Set(ports).size).toBe(ports.length);
    await Promise.all(blocks.map((block) => block[Symbol.asyncDispose]()));
  });

  it.runIf(isLinux())('are outside the ephemeral range', async () => {
    const text = await readFile('/proc/sys/net/ipv4/ip_local_port_range', 'utf8');
    const [low = 0, high = 0] = text.trim().split(/\s+/).map(Number);
    await using block = await reservePorts(60);
    expect(block.ports.filter((port) => port >= low && port <= high)).toEqual([]);
  });
});

it('on macOS, a port that accepts connections is in use even if dtest can listen on it', async () => {
  await using block = await reservePorts(2);
  const [used = 0, free = 0] = block.ports;
  await using other = createServer((socket) => socket.destroy()).listen(used, '127.0.0.1');
  await once(other, 'listening');
  // Linux refuses the second listener, so it moves to another port.
  const listen = vi.spyOn(Server.prototype, 'listen').mockImplementation(function (this: Server) {
    listen.mockRestore();
    return this.listen(0, '127.0.0.1');
  });
  vi.stubEnv('DTEST_PLATFORM', 'macos');
  onTestFinished(() => void vi.unstubAllEnvs());
  expect([await isPortFree(used), await isPortFree(free)]).toEqual([false, true]);
});
