import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { type BenchOptions, type BenchResult, type BenchStep, bench } from '../../../index.ts';
import { decodeFromCompressedBase64 } from 'hdr-histogram-js';

const store = mkdtempSync(join(tmpdir(), 'dtest-bench-api-'));
afterAll(() => {
  rmSync(store, { recursive: true, force: true });
});

/** The `null` system runs in the generator's thread, so no cluster has to start. */
const short: BenchOptions = {
  systems: 'null',
  concurrency: 4,
  time: '1s',
  rounds: 1,
  keys: 10,
  seed: 1,
  store,
};

/** n1 holds the data. n2 redirects to it by a name that only dtest can resolve. */
const redirectingServer = `const { ID, HOST, PORT, FIRST_PORT } = process.env;
const values = new Map();
require('node:http').createServer(({ url }, response) => {
  if (ID !== 'n1') return response.writeHead(307, { location: 'http://n1.invalid:' + FIRST_PORT + url }).end();
  const [, key, value] = url.split('/');
  if (value !== undefined) values.set(key, decodeURIComponent(value));
  response.end(JSON.stringify(values.get(key) ?? null));
}).listen(PORT, HOST);`;

const httpModule = new URL('../../../systems/custom/clients/http-requests.ts', import.meta.url)
  .href;
const redirectingSystem = `import { http } from '${httpModule}';
export default {
  name: 'redirecting',
  nodes: 2,
  command: () => [process.execPath, '-e', ${JSON.stringify(redirectingServer)}],
  env: ({ id, host, port, nodes }) => ({ ID: id, HOST: host, PORT: port, FIRST_PORT: nodes[0].port }),
  client: http({ read: 'GET /{key}', write: 'PUT /{key}/{value}' }),
};`;

/** Benchmarks a system whose client keeps the data itself, and reads with the given expression. */
function benchLocalMap(read: string): Promise<BenchResult> {
  const file = join(mkdtempSync(join(store, 'map-')), 'map.mjs');
  const source = `import { setImmediate } from 'node:timers/promises';
const values = new Map();
const fail = () => { throw new Error('unreadable'); };
export default {
  name: 'map',
  nodes: 1,
  command: () => [process.execPath, '-e', 'net.createServer().listen(process.env.PORT, process.env.HOST)'],
  env: ({ host, port }) => ({ HOST: host, PORT: port }),
  ready: () => true,
  client: {
    read: ({ key }) => setImmediate(values.has(key) ? ${read} : null),
    write: ({ key, value }) => setImmediate(void values.set(key, value)),
  },
};`;
  writeFileSync(file, source);
  return bench({ ...short, systems: file, world: 'local', concurrency: 16 });
}

describe('bench', () => {
  it('is invalid if a node crashes during a round', async () => {
    const file = join(store, 'crashing.mjs');
    const crash =
      "if (ID === 'n2' && (globalThis.served = (globalThis.served ?? 0) + 1) > 30) process.exit(7);";
    writeFileSync(file, redirectingSystem.replace("if (ID !== 'n1')", `${crash} $&`));
    const { valid, rounds } = await bench({
      ...short,
      systems: file,
      world: 'local',
      time: '2s',
      keys: 2,
    });
    expect([valid, rounds[0]?.verdict.reason]).toEqual([
      'invalid',
      expect.stringContaining('n2 exited with code 7'),
    ]);
  });

  it('returns the results and reports progress only through callbacks', async () => {
    const steps: BenchStep[] = [];
    const notes: string[] = [];
    const { valid, rounds, cells, path, command, notDrawn, interrupted } = await bench({
      ...short,
      onProgress: (step) => steps.push(step),
      onNote: (line) => notes.push(line),
    });
    expect([valid, notDrawn, interrupted]).toEqual(['valid', null, false]);
    expect(cells.map(({ id }) => id)).toEqual(['null n1 c4 r0.5 v16']);
    expect(rounds[0]?.counts.ok).toBeGreaterThan(1000);
    const stages = ['starting', 'loading', 'measuring', 'judging'];
    expect([...new Set(steps.map(({ stage }) => stage))]).toEqual(stages);
    expect(notes).toEqual([expect.stringContaining('1 cell × 1 round')]);
    expect(command).toBe(
      'dtest bench null --concurrency 4 --keys 10 --time 1s --rounds 1 --world local --seed 1',
    );
    expect(existsSync(join(path, 'bench-report.html'))).toBe(true);
  });

  it('measures a hash table by its gets and puts', async () => {
    const { valid, rounds } = await bench({ ...short, systems: 'chord', world: 'local' });
    expect(valid).toBe('valid');
    expect(Object.keys(rounds[0]?.latencies ?? {})).toEqual(
      expect.arrayContaining(['read', 'write']),
    );
  });

  it('follows redirects to the internal name of a node, in a cluster of the declared size', async () => {
    const file = join(store, 'redirecting.mjs');
    writeFileSync(file, redirectingSystem);
    const { valid, rounds, cells } = await bench({ ...short, systems: file, world: 'local' });
    expect([valid, cells[0]?.nodes]).toEqual(['valid', 2]);
    expect(rounds[0]?.counts).toMatchObject({ fail: 0, info: 0 });
  });

  it('sends integers to a client that converts what it reads to a number', async () => {
    const { valid, rounds } = await benchLocalMap('Number(values.get(key))');
    expect([valid, rounds[0]?.hasIntegerValues]).toEqual(['valid', true]);
  });

  it('does not call a round valid in which no read succeeded', async () => {
    const { rounds } = await benchLocalMap(`values.size === 1 ? values.get(key) : fail()`);
    expect(rounds[0]?.verdict).toMatchObject({ valid: 'unknown' });
    expect(rounds[0]?.verdict.reason).toContain('no read succeeded');
  });

  it('keeps the completed rounds when its signal aborts', async () => {
    const ending = new AbortController();
    const { rounds, interrupted } = await bench({
      ...short,
      rounds: 9,
      signal: ending.signal,
      onProgress: ({ done }) => {
        if (done === 1) ending.abort();
      },
    });
    expect([rounds.length, interrupted]).toEqual([1, true]);
  });

  it('runs concurrently with another benchmark, in a separate directory', async () => {
    const both = await Promise.all([bench(short), bench({ ...short, concurrency: [1, 2] })]);
    expect(both.map(({ rounds }) => rounds.map(({ cell }) => cell))).toEqual([
      ['null n1 c4 r0.5 v16'],
      ['null n1 c1 r0.5 v16', 'null n1 c2 r0.5 v16'],
    ]);
    expect(both[0].path).not.toBe(both[1].path);
  });

  it.each([
    [{ system: 'raft' }, 'did you mean "systems"?'],
    [{ arrivals: 'sometimes' }, 'expected --arrivals to be one of poisson, constant'],
    [{ workload: 'ycsb-a', readRatio: 0.5 }, 'expected --workload or --read-ratio, got both'],
  ])('rejects %j', async (wrong, message) => {
    await expect(bench(wrong as BenchOptions)).rejects.toThrow(message);
  });
});

it('regions delay nodes and clients, and divide the results', async () => {
  const regions = join(store, 'regions.json');
  const rttMs = [
    [20, 150],
    [150, 0],
  ];
  const names = ['center', 'edge'];
  writeFileSync(
    regions,
    JSON.stringify({ regions: names, rttMs, nodes: ['center'], clients: names }),
  );
  const options = { systems: 'quorum', world: 'local', time: '3s', threads: 2, concurrency: 6 };
  const { rounds } = await bench({ ...short, ...options, regions, readRatio: 0 });
  const { roundTrips, clientRegions } = rounds[0]!.network!;
  expect(roundTrips.map(({ measuredMs }) => measuredMs >= 20)).toEqual([true, true, true]);
  expect(clientRegions.map(({ region }) => region)).toEqual(names);
  const [center, edge] = clientRegions.map(({ latencies }) =>
    decodeFromCompressedBase64(latencies.write!),
  );
  expect(center!.totalCount + edge!.totalCount).toBe(rounds[0]!.counts.ok);
  // A delay is a lower bound on any machine.
  expect(center!.minNonZeroValue).toBeGreaterThan(39_000);
  expect(edge!.minNonZeroValue).toBeGreaterThan(150_000);
});
