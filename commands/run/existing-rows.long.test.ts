import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import {
  defineChecker,
  defineSystem,
  defineWorkload,
  generators,
  http,
  program,
} from '../../index.ts';
import smallKv from '../../systems/custom/testing/kv.system.ts';
import { runWithoutReports } from '../testing/run-without-reports.ts';
import { trySystem } from '../try/try-system.ts';

let store = '';
beforeEach(() => {
  store = mkdtempSync(join(tmpdir(), 'dtest-old-rows-'));
});
afterEach(() => {
  rmSync(store, { recursive: true });
});

/** One node with persistent data, including rows that dtest did not write. */
function shopWith(rows: readonly number[]) {
  const data = join(store, 'data');
  const log = join(data, 'log.jsonl');
  mkdirSync(data);
  writeFileSync(log, rows.map((key) => `["${key}","red"]\n`).join(''));
  const system = {
    ...smallKv,
    nodes: 1,
    cwd: resolve(import.meta.dirname, '../../systems/custom/testing'),
    env: ({ id, port }: { readonly id: string; readonly port: number }) => {
      return { ID: id, PORT: port, DATA_DIR: data };
    },
  };
  const written = (): readonly number[] => {
    const lines = readFileSync(log, 'utf8').trim().split('\n').slice(rows.length);
    return lines.map((line) => Number((JSON.parse(line) as [string])[0]));
  };
  return { system, written };
}

const range = (from: number, to: number): readonly number[] =>
  Array.from({ length: to - from + 1 }, (_, at) => from + at);
const calm = { world: 'local', nemesis: 'none', workload: 'rw', concurrency: 3 } as const;

it('no command writes to a key of an existing row', async () => {
  const { system, written } = shopWith(range(0, 50));
  await trySystem({ system, world: 'local' });
  for (let runs = 0; runs < 2; runs++) {
    const { valid } = await runWithoutReports({ ...calm, system, store, ops: 200, opsPerKey: 10 });
    expect(valid).toBe('valid');
  }
  expect(Math.min(...written())).toBeGreaterThanOrEqual(1e9);
});

it('a generator that counts its keys from 0 writes to no existing row', async () => {
  const { system, written } = shopWith(range(0, 50));
  const counting = defineWorkload({
    name: 'counting',
    operations: ['store'],
    generator: () =>
      generators.stateful({
        init: 0,
        next: (key) => ({ op: { op: 'store', key, value: 1 }, state: key + 1 }),
      }),
    checker: defineChecker({ name: 'any', check: () => ({ valid: true, summary: 'anything' }) }),
  });
  // Without `read`, dtest cannot see that a key is in use.
  const client = http({ store: 'PUT /kv/{key} {"value": {value}}' });
  const options = { ...calm, workload: 'counting', store, ops: 20 };
  await runWithoutReports({ ...options, system: { ...system, client, workloads: [counting] } });
  expect(written()).toHaveLength(20);
  expect(Math.min(...written())).toBeGreaterThanOrEqual(1e9);
});

it('a run refuses an update without a key on nodes that it would start', async () => {
  const client = http({ enqueue: 'POST /jobs {value}', dequeue: 'POST /jobs/take' });
  const system = defineSystem({ name: 'jobs', command: 'false', client });
  const running = runWithoutReports({ ...calm, system, store, workload: 'queue' });
  await expect(running).rejects.toThrow('enqueue and dequeue could change data');
});

it('a run refuses an update without a key in an existing cluster, before it sends one', async () => {
  const requests: string[] = [];
  await using server = createServer(({ url = '' }, response) => {
    requests.push(url);
    response.end('1');
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const system = defineSystem({
    name: 'staging',
    addresses: [`127.0.0.1:${(server.address() as AddressInfo).port}`],
    client: http({ enqueue: 'POST /jobs/{key} {value}', dequeue: 'POST /jobs/take' }),
  });
  const running = runWithoutReports({ system, store, workload: 'queue', nemesis: 'none' });
  await expect(running).rejects.toThrow('dequeue could change data that dtest did not create');
  expect(requests).toEqual([]);
});

it('a `program` client of an existing cluster must declare whether it uses its keys', async () => {
  const client = program(['false'], ['enqueue', 'dequeue']);
  const system = defineSystem({ name: 'staging', addresses: ['127.0.0.1:1'], client });
  const running = runWithoutReports({ system, store, workload: 'queue', nemesis: 'none' });
  await expect(running).rejects.toThrow('cannot see whether a `program` client uses its keys');
});

it('a run calls no function of an existing cluster that updates without naming its key', async () => {
  const calls: unknown[] = [];
  const system = defineSystem({
    name: 'staging',
    addresses: ['127.0.0.1:1'],
    client: { read: () => calls.push('read'), write: ({ value }) => calls.push(value) },
  });
  const running = runWithoutReports({ system, store, workload: 'rw', nemesis: 'none' });
  await expect(running).rejects.toThrow('write could change data that dtest did not create');
  expect(calls).toEqual([]);
});

it('a numeric key cannot keep an update apart from the data of an existing cluster', async () => {
  const system = defineSystem({
    name: 'staging',
    addresses: ['127.0.0.1:1'],
    client: http({ read: 'GET /{key}', write: 'PUT /rows {"id": {numericKey}, "value": {value}}' }),
  });
  const running = runWithoutReports({ system, store, workload: 'rw', nemesis: 'none' });
  await expect(running).rejects.toThrow('write could change data that dtest did not create');
});
