import { expect, it } from 'vitest';
import { http } from '../../systems/custom/clients/http-requests.ts';
import { createCustomSystem } from '../../systems/custom/create-system.ts';
import type { SystemDefinition } from '../../systems/custom/definition.ts';
import { defaultRunOptions } from '../plan/options.ts';
import { createPlan } from '../plan/plan.ts';
import { listFurtherWorkloads } from './further-workloads.ts';
import { resolveParts } from './parts.ts';

/** Describes each workload by its flags, or as refused. */
function describeWorkloads(checkerOptions: SystemDefinition['checkerOptions'] = {}) {
  const operations = ['read', 'write', 'add', 'txn', 'enqueue', 'dequeue'];
  const client = http(
    Object.fromEntries(operations.map((op) => [op, `POST /${op}/{key}`] as const)),
  );
  const definition = { name: 'store', command: 'store', nodes: 1, client, checkerOptions };
  const system = createCustomSystem(definition, { directory: '.' }, null);
  const options = { ...defaultRunOptions, nemesis: 'none' };
  const first = createPlan(resolveParts(undefined, system), 'local', options);
  return Object.fromEntries(
    listFurtherWorkloads(system, first).map(({ workload, words, objection }) => [
      workload.name,
      objection === undefined ? words.join(' ') : 'refused',
    ]),
  );
}

it('checks the weakest isolation and no queue if the system declares nothing', () => {
  expect(describeWorkloads()).toEqual({
    set: '',
    'txn-rw-register': '--consistency read-committed',
    'txn-list-append': '--consistency read-committed',
    queue: 'refused',
  });
});

it('checks what the system declares', () => {
  const declared: Record<string, Record<string, string>> = {
    queue: { delivery: 'at-most-once' },
    'txn-rw-register': { consistency: 'snapshot-isolation' },
  };
  expect(describeWorkloads(({ workload }) => declared[workload])).toMatchObject({
    queue: '',
    'txn-rw-register': '',
  });
});

it('implies nothing from registers whose reads may be stale', () => {
  const declare = ({ workload }: { readonly workload: string }) =>
    workload === 'rw' ? { staleReads: 'allow' } : { settle: '5s' };
  expect(new Set(Object.values(describeWorkloads(declare)))).toEqual(new Set(['refused']));
});
