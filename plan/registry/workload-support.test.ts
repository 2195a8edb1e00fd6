import { expect, it } from 'vitest';
import { createSystemFromDefinition } from '../../systems/custom/load.ts';
import { lock } from '../../workloads/lock.ts';
import { register } from '../../workloads/register.ts';
import { adaptToWorkload, supportsWorkload } from './workload-support.ts';

const client = { read: () => null, write: () => null, cas: () => true };
const own = await createSystemFromDefinition({ name: 'own', command: 'true', client });

it('adds locks to a register system only for a workload that needs them', () => {
  expect(supportsWorkload(own, lock)).toBe(true);
  expect(adaptToWorkload(lock, own).driver.operations).toContain('acquire');
  expect(adaptToWorkload(register, own)).toBe(own);
});

it('adds no locks to a system without compare-and-set', async () => {
  const { read, write } = client;
  const plain = await createSystemFromDefinition({
    name: 'plain',
    command: 'true',
    client: { read, write },
  });
  expect(supportsWorkload(plain, lock)).toBe(false);
});

it('leaves the settings of such a system unchanged', () => {
  expect(adaptToWorkload(lock, own).settings).toBe(own.settings);
});
