import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { readFile, readdir } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, describe, expect, it } from 'vitest';
import { campaign, check } from '../../../index.ts';
import { readResults, smallCampaign } from '../testing/small-campaign.ts';
import { type TestRedis, startTestRedis } from './testing/redis.ts';
import { bin } from '../../../cli/testing/installation.ts';
import { reservePorts } from '../../../worlds/local/ports.ts';

const directory = mkdtempSync(join(tmpdir(), 'dtest-queue-'));
afterAll(() => {
  rmSync(directory, { recursive: true });
});

const small = { ...smallCampaign, time: '2s', nemesis: 'kill', reads: 'index,local', save: 1 };

function startWorker({ port, password }: TestRedis, flags: readonly string[] = [], variables = {}) {
  const args = ['worker', '--queue', `redis://127.0.0.1:${port}`, '--workers', '1', ...flags];
  const env = { DTEST_QUEUE_PASSWORD: password, ...variables };
  return execa(process.execPath, [bin, ...args], { env, reject: false });
}

describe('a queued campaign', () => {
  it('gives the same result as a single machine, although workers are killed and Redis restarts', async () => {
    await using redis = await startTestRedis();
    const workers = [startWorker(redis), startWorker(redis)];
    let restarted = Promise.resolve();
    const faults = [
      { after: 10, inject: () => workers[0]?.kill('SIGKILL') },
      { after: 20, inject: () => void (restarted = redis.restart()) },
      // A worker exits if Redis is down when it starts.
      { after: 30, inject: () => void restarted.then(() => workers.push(startWorker(redis))) },
      { after: 45, inject: () => workers[1]?.kill('SIGKILL') },
    ];
    const notes: string[] = [];
    const shared = await campaign({
      ...small,
      seeds: '1..70',
      queue: redis.url,
      store: join(directory, 'shared'),
      onNote: (line) => notes.push(line),
      onProgress(step) {
        while (step.phase === 'simulating' && step.done > (faults[0]?.after ?? Infinity))
          faults.shift()?.inject();
      },
    });
    const options = { recursive: true, withFileTypes: true } as const;
    const files = await readdir(join(directory, 'shared'), options);
    for (const file of files.filter((each) => each.isFile())) {
      const text = await readFile(join(file.parentPath, file.name), 'latin1');
      expect(text.includes(encodeURIComponent(redis.password)), file.name).toBe(false);
    }
    expect(notes.join('\n')).not.toContain('sesame');
    expect(notes).toContain(`the Redis server at 127.0.0.1:${redis.port} is reachable again`);
    workers[2]?.kill('SIGINT');
    const third = await workers[2];
    expect(third?.exitCode).toBe(0);
    expect(third?.stdout).toMatch(/\d+ runs/u);
    expect([shared.done, shared.endedEarly, faults]).toEqual([140, null, []]);
    const alone = await campaign({
      ...small,
      seeds: '1..70',
      save: 0,
      store: join(directory, 'alone'),
    });
    expect(readResults(shared)).toEqual(readResults(alone));
  });

  it('loses no batch to a worker on a Mac that cannot start its container', async () => {
    await using redis = await startTestRedis();
    const system = join(directory, 'key-value.system.mts');
    writeFileSync(
      system,
      `import { defineSystem, http } from 'dtest';
      export default defineSystem({
        name: 'key-value', nodes: 1, command: 'node server.js',
        cwd: ${JSON.stringify(join(import.meta.dirname, '../../../examples/key-value'))},
        env: ({ port, dataDir }) => ({ PORT: port, DATA_DIR: dataDir }),
        client: http({ read: 'GET /kv/{key} -> value', write: 'PUT /kv/{key} {"value": {value}}' }),
      });`,
    );
    const load = { nemesis: 'none', time: '1s', rate: 20, swarm: 'off', seeds: '1' } as const;
    const summary = campaign({
      ...load,
      systems: system,
      queue: redis.url,
      store: join(directory, 'mac'),
    });
    const mac = { DTEST_PLATFORM: 'macos', DOCKER_HOST: `unix://${directory}/no-engine.sock` };
    const { exitCode, stderr } = await startWorker(redis, ['--system', system], mac);
    expect(stderr).toContain('install and start Docker Desktop');
    expect(exitCode).toBe(254);
    const linux = startWorker(redis, ['--system', system]);
    expect(await summary).toMatchObject({ done: 1, endedEarly: null, problems: [] });
    linux.kill('SIGINT');
    await linux;
  });

  it('runs real clusters on workers, and retrieves the failing runs', async () => {
    await using redis = await startTestRedis();
    const helper = startWorker(redis);
    const store = join(directory, 'real');
    const { failures, problems } = await campaign({
      ...small,
      world: 'local',
      // A healthy follower may keep up with the clients.
      nemesis: 'congestion:delay',
      time: '6s',
      rate: 200,
      reads: 'local',
      seeds: '1',
      queue: redis.url,
      store,
    });
    helper.kill('SIGINT');
    const [path = ''] = failures.flatMap(({ examples }) =>
      examples.flatMap((each) => each.path ?? []),
    );
    expect([path.startsWith(store), problems]).toEqual([true, []]);
    expect((await check({ files: path })).valid).toBe('invalid');
    await helper;
  });

  it('reports that there is no worker, and stops when aborted', async () => {
    await using redis = await startTestRedis();
    const ending = new AbortController();
    const notes: string[] = [];
    const call = { ...small, seeds: '1..3', queue: redis.url, store: join(directory, 'idle') };
    const { done, endedEarly } = await campaign({
      ...call,
      signal: ending.signal,
      onNote(line) {
        notes.push(line);
        if (notes.length === 2) ending.abort();
      },
    });
    expect([done, endedEarly]).toEqual([0, 'ended early by the user']);
    expect(notes[1]).toContain('start some with dtest worker');
  });

  it.each([
    ['http://:sesame@127.0.0.1', 'expected --queue to be the URL of a Redis'],
    ['redis://:sesame@127.0.0.1:1', 'expected a Redis server at 127.0.0.1:1'],
  ])('is rejected with %s, and leaves no files', async (queue, message) => {
    const refused = campaign({ ...small, queue, store: join(directory, 'no') });
    await expect(refused).rejects.toThrow(message);
    await expect(refused).rejects.not.toThrow('sesame');
    expect(existsSync(join(directory, 'no'))).toBe(false);
  });
});

describe('a worker that cannot use its queue says so and fails', () => {
  it('on a server that forbids scripts', async () => {
    const renamed = ['EVAL', 'EVALSHA'].flatMap((name) => ['--rename-command', name, '']);
    await using redis = await startTestRedis(renamed);
    const { exitCode, stderr } = await startWorker(redis);
    expect(stderr).toMatch(/must accept writes and scripts.*unknown command/s);
    expect(exitCode).toBe(255);
  });

  it('on a Redis Cluster', async () => {
    await using bus = await reservePorts(1);
    await using redis = await startTestRedis([
      '--cluster-enabled',
      'yes',
      '--cluster-port',
      String(bus.ports[0]),
    ]);
    const { exitCode, stderr } = await startWorker(redis);
    expect(stderr).toContain('Redis Cluster');
    expect(exitCode).toBe(255);
  });
});
