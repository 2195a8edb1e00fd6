import { execFile, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { isInstalled } from '../../core/testing/programs.ts';
import { eventually } from '../../core/testing/eventually.ts';
import {
  clusterConfigs,
  launch,
  waitUntilServing,
  startHostProcess,
} from './testing/host-process.ts';
import { ask, command, rawClient } from './testing/raw-client.ts';

let dataDir: string;
beforeEach(() => {
  dataDir = mkdtempSync(join(tmpdir(), 'dtest-host-'));
});
afterEach(() => {
  rmSync(dataDir, { recursive: true });
});

const hasRedisTools = isInstalled('redis-benchmark');
const run = promisify(execFile);

describe.skipIf(!hasRedisTools)('redis-tools (skipped if not installed)', () => {
  it('redis-cli can read, write and inspect the server', async () => {
    await using host = await startHostProcess({ dataDir });
    const cli = async (...words: readonly string[]): Promise<string> => {
      const { stdout } = await run('redis-cli', ['-p', String(host.clientPort), ...words]);
      return stdout.replace(/\n$/, '');
    };
    expect(await cli('set', 'a', '1')).toBe('OK');
    expect(await cli('get', 'a')).toBe('1');
    expect(await cli('cas', 'a', '1', '2')).toBe('OK');
    expect(await cli('cas', 'a', '1', '3')).toMatch(/^CASFAIL /);
    expect(await cli('incr', 'a')).toBe('3');
    expect(await cli('append', 'a', 'x')).toBe('2');
    expect(await cli('del', 'a')).toBe('1');
    expect(await cli('get', 'a')).toBe('');
    expect(await cli('info')).toMatch(/role:master\r?\nstate:leader\r?\n/);
    expect(await cli('ping')).toBe('PONG');
  });

  it.each([1, 16])('redis-benchmark completes with pipelines of %i commands', async (depth) => {
    await using host = await startHostProcess({ dataDir });
    const { stdout } = await run('redis-benchmark', [
      '-p',
      String(host.clientPort),
      '-t',
      'set,get',
      '-n',
      '10000',
      '-q',
      '-c',
      '50',
      '-P',
      String(depth),
    ]);
    expect(stdout).toMatch(/SET: [\d.]+ requests per second/);
    expect(stdout).toMatch(/GET: [\d.]+ requests per second/);
    const { counters } = await host.status();
    expect(counters.walMaxBatchPersists).toBeGreaterThan(1);
    expect(counters.walBatches).toBeLessThan(counters.walPersists ?? 0);
  });
});

describe('the HTTP port', () => {
  it('serves only health, status and metrics', async () => {
    await using host = await startHostProcess({ dataDir });
    const get = (path: string, init?: RequestInit): Promise<Response> =>
      fetch(`http://127.0.0.1:${host.httpPort}${path}`, init);
    expect(await (await get('/healthz')).text()).toBe('ok\n');
    expect(await host.status()).toMatchObject({
      id: 'n1',
      role: 'leader',
      term: 1,
      leader: 'n1',
      commitIndex: 0,
      appliedIndex: 0,
      counters: { walSyncs: 1, peersConnected: 0, writes: 0 },
    });
    const metrics = await get('/metrics?x=1');
    expect(metrics.headers.get('content-type')).toBe('text/plain; version=0.0.4; charset=utf-8');
    const lines = (await metrics.text()).trimEnd().split('\n');
    const wrong = lines.filter(
      (line) => !/^(# (HELP|TYPE) )?[a-z_]+[a-z0-9_]*(\{[^{}]*\})? \S/.test(line),
    );
    expect(wrong).toEqual([]);
    expect(lines).toContain('# TYPE dtest_wal_syncs_total counter');
    expect(lines).toContain('# TYPE dtest_peers_connected gauge');
    expect((await get('/../etc/passwd')).status).toBe(404);
    expect((await get('/__proto__')).status).toBe(404);
    expect((await get('/status', { method: 'POST', body: 'x' })).status).toBe(405);
    expect((await get('/status', { method: 'HEAD' })).headers.get('content-length')).not.toBe('0');
  });
});

describe('the program', () => {
  it('shuts down cleanly on SIGTERM, with pending replies sent and the log intact', async () => {
    const host = await startHostProcess({ dataDir });
    using client = await rawClient(host.clientPort);
    for (let at = 0; at < 500; at++) client.send(command('APPEND', 'log', 'x'));
    await client.receive(1);
    host.signal('SIGTERM');
    expect(await host.ended()).toBe(0);
    expect(host.output()).toMatch(/"message":"stopped"/);
    const acknowledged = client
      .received()
      .split('\r\n')
      .filter((line) => line.startsWith(':'));
    const again = launch(host.config);
    await waitUntilServing(again);
    const stored = await ask(again.clientPort, command('APPEND', 'log', ''), ':1\r\n');
    expect(Number(stored.slice(1))).toBeGreaterThanOrEqual(acknowledged.length);
    again.signal('SIGKILL');
    await again.ended();
  });

  it('logs JSON lines, including role changes', async () => {
    await using host = await startHostProcess({ dataDir });
    const lines = host.output().trimEnd().split('\n');
    const entries = lines.map((line) => JSON.parse(line) as Record<string, unknown>);
    expect(entries.every(({ time, level, message }) => time && level && message)).toBe(true);
    expect(entries).toContainEqual(
      expect.objectContaining({ message: 'role is now leader', role: 'leader', term: 1 }),
    );
  });

  it('exits with code 2 and a reason on an invalid argument', () => {
    const program = join(import.meta.dirname, 'testing/single-main.ts');
    for (const [argument, reason] of [
      ['{"protocol":"single"}', /^expected place to be an object, got nothing/],
      ['nonsense', /^expected the argument to be JSON/],
    ] as const) {
      const { status, stderr } = spawnSync(process.execPath, [program, argument]);
      expect(status).toBe(2);
      expect(stderr.toString()).toMatch(reason);
    }
  });

  it('exits with code 2 on an unknown protocol', async () => {
    const [config] = await clusterConfigs(1, { dataDir, config: { protocol: 'toString' } });
    const host = launch(config!);
    expect(await host.ended()).toBe(2);
    expect(host.output()).toMatch(/expected protocol to be one of single, got toString/);
  });

  it('exits with code 1, without touching any file, if a port is in use', async () => {
    await using host = await startHostProcess({ dataDir });
    const other = launch({
      ...host.config,
      place: { ...host.config.place, dataDir: join(dataDir, 'other') },
    });
    expect(await other.ended()).toBe(1);
    expect(other.output()).toMatch(/EADDRINUSE/);
    expect(readdirSync(dataDir)).toEqual(['n1']);
  });

  it('exits with code 3 and reports file and offset if its log is corrupt', async () => {
    const host = await startHostProcess({ dataDir });
    for (let at = 0; at < 3; at++) await ask(host.clientPort, `SET k ${at}\r\n`, '+OK\r\n');
    host.signal('SIGKILL');
    await host.ended();
    const path = join(dataDir, 'n1/wal/segment-000000000001.log');
    const bytes = readFileSync(path);
    bytes[70] = bytes[70]! ^ 1;
    writeFileSync(path, bytes);
    const again = launch(host.config);
    expect(await again.ended()).toBe(3);
    expect(again.output()).toMatch(
      /^the log is damaged in segment-000000000001.log at offset \d+: expected .*, got .*/m,
    );
    expect(readFileSync(path)).toEqual(bytes);
  });

  it('exits with code 70 and prints its state if the protocol throws', async () => {
    const config = { settings: { throwOn: 'boom' } };
    const host = await startHostProcess({ dataDir, config });
    await ask(host.clientPort, 'SET fine 1\r\n', '+OK\r\n');
    using client = await rawClient(host.clientPort);
    client.send('SET boom 1\r\n');
    expect(await host.ended()).toBe(70);
    expect(client.received()).toBe('');
    expect(host.output()).toMatch(/a bug with the key boom[^]*input: [^]*boom[^]*state: [^]*fine/);
  });

  const canMount = spawnSync('unshare', ['-rm', 'true']).status === 0;
  it.skipIf(!canMount)(
    'exits with code 4 on a full disk, and loses no acknowledged write',
    async () => {
      const [config] = await clusterConfigs(1, { dataDir });
      mkdirSync(config!.place.dataDir);
      const mount = 'mount -t tmpfs -o size=256k tmpfs "$0" && exec "$@"';
      const prefix = ['unshare', '-rm', 'sh', '-c', mount, config!.place.dataDir];
      const host = launch(config!, { prefix });
      await waitUntilServing(host);
      using client = await rawClient(host.clientPort);
      for (let at = 0; at < 100; at++) client.send(command('SET', `key ${at}`, 'x'.repeat(10_000)));
      expect(await host.ended()).toBe(4);
      expect(host.output()).toMatch(/ENOSPC.*free some space, then start it again/);
      expect(client.received().length / '+OK\r\n'.length).toBeLessThan(27);
    },
  );
});

describe('two nodes', () => {
  it("deliver the protocol's messages to each other across restarts", async () => {
    const configs = await clusterConfigs(2, { dataDir, config: { settings: { gossip: 'on' } } });
    await using one = launch(configs[0]!);
    const two = launch(configs[1]!);
    const heardBy = async (host: typeof one): Promise<number> =>
      (await host.status()).counters.heard ?? 0;
    await Promise.all([waitUntilServing(one), waitUntilServing(two)]);
    const connected = async (): Promise<boolean> =>
      (await one.status()).counters.peersConnected === 1;
    await eventually('the nodes to connect', connected);
    await ask(one.clientPort, 'SET a 1\r\n', '+OK\r\n');
    await eventually('the message', async () => (await heardBy(two)) === 1);
    two.signal('SIGKILL');
    await two.ended();
    await using again = launch(configs[1]!);
    await waitUntilServing(again);
    await eventually('the nodes to connect again', connected);
    await ask(one.clientPort, 'SET a 2\r\n', '+OK\r\n');
    await eventually('the message', async () => (await heardBy(again)) === 1);
  });
});
