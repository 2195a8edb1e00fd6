import { readFile } from 'node:fs/promises';
import { describe, expect, it } from 'vitest';
import { isLinux } from '../../core/platform.ts';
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
