import { type AddressInfo, type Server, type Socket, createServer } from 'node:net';
import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, it } from 'vitest';
import type { Load } from '../../../core/run/bench.ts';
import { createRequestParser } from '../../../core/wire/resp-request.ts';
import { measurePeriod } from './metrics/measurement.ts';
import { createLoadGenerator } from './generator.ts';
import type { LoadJob } from './job.ts';
import { checkColumns } from './check/check-columns.ts';

let parts = new AsyncDisposableStack();

afterEach(async () => {
  await parts.disposeAsync();
  parts = new AsyncDisposableStack();
});

interface RespMap {
  readonly port: number;
  /** Stalls for this long; requests that arrive meanwhile are answered afterwards. */
  stall(forMs: number): void;
  /** Makes later reads return the previous value. */
  lie(): void;
  cutAll(): void;
}

/** A map over RESP. */
async function respMap(): Promise<RespMap> {
  const values = new Map<string, string>();
  const older = new Map<string, string>();
  const sockets = new Set<Socket>();
  let stalledUntilMs = 0;
  let lies = false;
  const answerTo = ([name = '', key = '', value = '']: readonly string[]): string => {
    if (name === 'SET') {
      older.set(key, values.get(key) ?? value);
      values.set(key, value);
      return '+OK\r\n';
    }
    if (name === 'CLIENT') return '+OK\r\n';
    const found = (lies ? older : values).get(key);
    return found === undefined ? '$-1\r\n' : `$${found.length}\r\n${found}\r\n`;
  };
  const server: Server = createServer((socket) => {
    sockets.add(socket);
    socket.setNoDelay(true);
    socket.on('error', () => undefined);
    socket.on('close', () => sockets.delete(socket));
    const parser = createRequestParser();
    let answers = '';
    const answer = (): void => {
      if (answers === '') return;
      const leftMs = stalledUntilMs - performance.now();
      if (leftMs > 0) {
        setTimeout(answer, leftMs);
        return;
      }
      socket.write(answers);
      answers = '';
    };
    socket.on('data', (bytes: Buffer) => {
      parser.push(bytes);
      for (let args = parser.next(); args !== null; args = parser.next()) answers += answerTo(args);
      answer();
    });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  parts.defer(async () => {
    for (const socket of sockets) socket.destroy();
    await new Promise((resolve) => server.close(resolve));
  });
  return {
    port: (server.address() as AddressInfo).port,
    stall: (forMs) => (stalledUntilMs = performance.now() + forMs),
    lie: () => (lies = true),
    cutAll: () => {
      for (const socket of sockets) socket.destroy();
    },
  };
}

interface Wanted {
  readonly load: Load;
  readonly seconds: number;
  readonly threads?: number;
  readonly own?: Partial<LoadJob>;
  readonly during?: (map: RespMap) => void;
}

const baseJob: LoadJob = {
  system: 'raft',
  settings: {},
  load: { kind: 'closed', clients: 1 },
  valueBytes: 16,
  timeoutMs: 5000,
  seed: 1,
  nodes: [],
  mix: { name: 'r0.5', shares: { read: 0.5, write: 0.5 } },
  keys: { distribution: 'uniform', count: 50 },
  journalDir: null,
};

async function round({ load, seconds, threads = 1, own = {}, during }: Wanted) {
  const map = await respMap();
  const generator = parts.use(createLoadGenerator(threads));
  const epochNs = process.hrtime.bigint();
  const nodes = [{ id: 'n1', addresses: { client: { host: '127.0.0.1', port: map.port } } }];
  await generator.prepare({ ...baseJob, load, nodes, ...own }, epochNs);
  const fromNs = Number(process.hrtime.bigint() - epochNs) + 2e7;
  const untilNs = fromNs + seconds * 1e9;
  const timer = setTimeout(() => during?.(map), 300);
  const generated = await generator.go(fromNs, untilNs);
  clearTimeout(timer);
  return { ...generated, fromNs };
}

it('a server that stalls for a second shows in the percentiles of an open loop', async () => {
  const { columns, fromNs, threads } = await round({
    load: { kind: 'open', clients: 4, rate: 400, arrivals: 'constant' },
    seconds: 2.5,
    during: (map) => map.stall(1000),
  });
  const { all, counts } = measurePeriod(columns, fromNs, Infinity);
  const unissued = threads.reduce((sum, each) => sum + each.unissued, 0);
  // No operation that was due during the stall is omitted.
  expect(counts.ok + counts.fail + counts.info + unissued).toBe(1000);
  // Two fifths were due during the stall, and waited half a second on average.
  expect(all.maxMs).toBeGreaterThan(900);
  expect(all.percentileMs(75)).toBeGreaterThan(150);
  expect(all.percentileMs(90)).toBeGreaterThan(500);
});

it('the same stall affects only one operation per client in a closed loop', async () => {
  const { columns, fromNs } = await round({
    load: { kind: 'closed', clients: 4 },
    seconds: 2,
    during: (map) => map.stall(1000),
  });
  const { all } = measurePeriod(columns, fromNs, Infinity);
  expect(all.maxMs).toBeGreaterThan(900);
  expect(all.percentileMs(50)).toBeLessThan(500);
});

it('the operations of several threads form one linearizable history', async () => {
  const { columns } = await round({
    load: { kind: 'closed', clients: 5 },
    threads: 2,
    seconds: 0.5,
    own: { mix: { name: 'all', shares: { read: 3, write: 3, insert: 1, scan: 1, modify: 1 } } },
  });
  expect(new Set(columns.process).size).toBeGreaterThan(4);
  expect(await checkColumns(columns)).toMatchObject({ valid: 'valid' });
});

it('stale reads are detected', async () => {
  const { columns } = await round({
    load: { kind: 'closed', clients: 4 },
    seconds: 1,
    during: (map: RespMap) => map.lie(),
  });
  expect(await checkColumns(columns)).toMatchObject({ valid: 'invalid' });
});

it('clients continue after a disconnect, as new processes if a write is indeterminate', async () => {
  const { columns, fromNs } = await round({
    load: { kind: 'closed', clients: 8 },
    seconds: 1,
    own: { mix: { name: 'r0', shares: { write: 1 } } },
    during: (map) => map.cutAll(),
  });
  const { counts, commonestError } = measurePeriod(columns, fromNs, Infinity);
  expect(counts.info).toBeGreaterThan(0);
  expect(commonestError).toMatch(/closed the connection|ECONNRESET/);
  expect(new Set(columns.process).size).toBeGreaterThan(8);
  expect(await checkColumns(columns)).toMatchObject({ valid: 'valid' });
});

it('an operation without a response times out', async () => {
  const { columns, fromNs } = await round({
    load: { kind: 'closed', clients: 2 },
    seconds: 1,
    own: { timeoutMs: 200 },
    during: (map) => map.stall(20_000),
  });
  const { commonestError } = measurePeriod(columns, fromNs, Infinity);
  expect(commonestError).toContain('no answer within 200 ms');
});

it('the journal is written to disk during the round', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'dtest-load-'));
  parts.defer(() => rm(directory, { recursive: true, force: true }));
  const { threads, columns } = await round({
    load: { kind: 'closed', clients: 2 },
    seconds: 2,
    threads: 2,
    own: { journalDir: directory },
  });
  expect((await readdir(directory)).sort()).toEqual(['thread-0.ops', 'thread-1.ops']);
  expect(threads.every(({ journal }) => journal === null)).toBe(true);
  expect(columns.count).toBeGreaterThan(100);
});

it('an unreachable system is reported before measurement starts', async () => {
  const generator = parts.use(createLoadGenerator(1));
  const prepared = generator.prepare({ ...baseJob, system: 'nobody' }, process.hrtime.bigint());
  await expect(prepared).rejects.toThrow('expected a system (null, loopback, ');
});
