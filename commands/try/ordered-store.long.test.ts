import { join } from 'node:path';
import { expect, it } from 'vitest';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import { defineSystem, http, run } from '../../index.ts';
import { trySystem } from './try-system.ts';

const store = createSuiteDirectory();
const server = join(import.meta.dirname, 'testing/ordered-store.js');

function defineStore(mistake: string) {
  return defineSystem({
    name: 'ordered',
    nodes: 1,
    fullRestart: false,
    command: ({ host, port }) => [process.execPath, server, host, `${port}`, mistake],
    checkerOptions: { scans: 'atomic' },
    client: http({
      read: 'GET /get/{key} -> value',
      write: 'PUT /put/{key} {value}',
      delete: 'POST /delete/{key}',
      scan: 'GET /scan/{from}/{to}',
      deleteRange: 'POST /clear/{from}/{to}',
      txnWithDeletes: 'POST /txn {value}',
    }),
  });
}

it('tries scans and the deletion of a range', async () => {
  const { valid, findings } = await trySystem({ system: defineStore('none'), world: 'local' });
  expect(valid).toBe('valid');
  expect(findings.find(({ did }) => did.includes('range is deleted'))?.result).toBe('good');
});

it.each([
  ['kv', 'none', 'linearizable'],
  ['kv-scan', 'none', 'each scan was atomic'],
  ['kv-scan', 'lasting-tombstones', 'which was present'],
  ['kv-txn', 'none', 'each entry was linearizable'],
  ['kv-txn', 'reads-own-deletion', 'after it had deleted it'],
])('runs %s on a store with the mistake %s', async (workload, mistake, reason) => {
  const system = defineStore(mistake);
  const flags = { world: 'local', nemesis: 'none', ops: 400, rate: 1000, seed: 1 } as const;
  const result = await run({ ...flags, workload, system, store });
  expect(result.reason).toContain(reason);
  expect(result.valid).toBe(mistake === 'none' ? 'valid' : 'invalid');
});
