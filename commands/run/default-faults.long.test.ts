import { resolve } from 'node:path';
import { expect, it } from 'vitest';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import { http } from '../../systems/custom/clients/http-requests.ts';
import smallKv from '../../systems/custom/testing/kv.system.ts';
import { runWithoutReports } from '../testing/run-without-reports.ts';

const store = createSuiteDirectory();

const system = { ...smallKv, cwd: resolve(import.meta.dirname, '../../systems/custom/testing') };
const options = { store, world: 'local', time: '3s', concurrency: 3 } as const;

it.concurrent('a durable service passes the baseline, an isolated leader and a full restart', async () => {
  const { valid, reason, verdict, run: saved } = await runWithoutReports({ ...options, system });
  expect(valid, reason).toBe('valid');
  const details = Object.fromEntries(verdict.parts!.map((part) => [part.checker, part.details]));
  expect(details).toHaveProperty('baseline');
  expect(details.recovery).toMatchObject({
    restarted: true,
    succeeded: ['cas', 'read', 'write'],
  });
  expect(saved.command).toContain('--nemesis default');
});

it.concurrent('a client that selects no field gives UNKNOWN with the raw response', async () => {
  const client = http({ read: 'GET /kv/{key}', write: 'PUT /kv/{key} {"value": {value}}' });
  const { valid, reason } = await runWithoutReports({ ...options, system: { ...system, client } });
  expect(valid).toBe('unknown');
  expect(reason).toMatch(/^baseline failed.*n1: GET \/kv\/\d+ → 200 \{"value":null\}/);
});
