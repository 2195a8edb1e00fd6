import { join } from 'node:path';
import { expect, it } from 'vitest';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import { type HttpRequest, defineSystem, http, run } from '../../index.ts';
import { workloads } from '../../plan/registry/workloads.ts';

const store = createSuiteDirectory();

function describeRequest(op: string): HttpRequest {
  if (op === 'transfer')
    return 'POST /transfer {"from": {from}, "to": {to}, "amount": {amount}} -> result';
  if (op === 'cas') return 'POST /cas {"key": "{key}", "from": {from}, "to": {to}} -> result';
  const hasResult = !['write', 'add', 'broadcast', 'put'].includes(op);
  return `POST /${op} {"key": "{key}", "value": {value}}${hasResult ? ' -> result' : ''}`;
}

it.each([
  ...['bank', 'placement', 'dht', 'kafka', 'unique-ids', 'monotonic'],
  ...['txn-list-append', 'txn-rw-register', 'write-skew', 'long-fork'],
  ...['echo', 'broadcast', 'g-set', 'g-counter', 'pn-counter', 'lin-kv'],
])('the workload %s runs with a client of http()', async (workload) => {
  const operations = workloads[workload]?.operations ?? [];
  const isShared = ['broadcast', 'g-set', 'g-counter', 'pn-counter'].includes(workload);
  const system = defineSystem({
    name: 'everything',
    nodes: 1,
    command: [process.execPath, join(import.meta.dirname, 'testing/every-workload.ts')],
    env: ({ host, port }) => ({ HOST: host, PORT: port, WORKLOAD: workload }),
    client: http(Object.fromEntries(operations.map((op) => [op, describeRequest(op)]))),
    ...(isShared && { hasKeys: false }),
  });
  const load = { time: '1s', rate: 400, concurrency: 2 };
  const { valid, reason } = await run({
    ...load,
    system,
    workload,
    store,
    world: 'local',
    nemesis: 'none',
  });
  expect(valid, reason).toBe('valid');
});
