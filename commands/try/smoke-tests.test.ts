import { expect, it } from 'vitest';
import { createCustomSystem } from '../../systems/custom/create-system.ts';
import { http } from '../../systems/custom/clients/http-requests.ts';
import { listTrialWorkloads } from './smoke-tests.ts';
import type { Trial } from './trial.ts';

function listNames(checkerOptions: Record<string, string>) {
  const client = http({ read: 'GET /{key} -> value', increment: 'POST /{key} -> value' });
  const definition = { name: 'counter', command: 'counter', client, checkerOptions };
  const system = createCustomSystem(definition, { directory: '.' }, null);
  const trial = { system, settings: {}, flags: {}, cluster: { world: 'local' } } as Trial;
  return listTrialWorkloads(trial, []).map(({ workload }) => workload.name);
}

it('a checker option need not suit every workload that the client supports', () => {
  expect(listNames({ staleReads: 'allow' })).toContain('counter');
});

it('a misspelled checker option is rejected', () => {
  expect(() => listNames({ staleRead: 'allow' })).toThrow('`checkerOptions` of the system');
});
