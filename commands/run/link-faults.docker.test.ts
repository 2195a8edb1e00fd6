import { expect, it } from 'vitest';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import { importInstalled } from '../../cli/testing/installation.ts';
import { testAmbushes } from '../testing/ambushes.ts';

const { run } = await importInstalled();

const store = createSuiteDirectory();

testAmbushes('docker', run);

it('raft is valid on lossy, slow and cut links', async () => {
  const { valid, reason, faults } = await run({
    system: 'raft',
    store,
    world: 'docker',
    nodes: 3,
    concurrency: 3,
    rate: 50,
    nemesis: 'flaky,congestion,reset,unreachable',
    nemesisInterval: '2s',
    // A mild fault on a few links may affect no packet of so light a load.
    nemesisIntensity: 'high',
    seed: 1,
    time: '12s',
  });
  expect(valid, reason).toBe('valid');
  for (const { fault, injected, failed, effective } of faults) {
    expect([fault, injected > 0, failed, effective > 0]).toEqual([fault, true, 0, true]);
  }
});
