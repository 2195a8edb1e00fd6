import { expect, it } from 'vitest';
import { http } from '../../systems/custom/clients/http-requests.ts';
import { createCustomSystem } from '../../systems/custom/create-system.ts';
import { listFurtherWorkloads } from './further-workloads.ts';

function listNames(...operations: string[]) {
  const client = http(
    Object.fromEntries(operations.map((op) => [op, `POST /${op}/{key}`] as const)),
  );
  const definition = { name: 'store', command: 'store', nodes: 1, client };
  const system = createCustomSystem(definition, { directory: '.' }, null);
  return listFurtherWorkloads(system, 'rw').map(({ workload }) => workload.name);
}

it('lists every workload that the client supports, the most general first', () => {
  expect(listNames('read', 'write', 'add', 'txn', 'enqueue', 'dequeue')).toEqual([
    'set',
    'txn-rw-register',
    'txn-list-append',
    'queue',
    'write-skew',
    'long-fork',
  ]);
});
