import { afterEach, expect, it, vi } from 'vitest';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import { local } from '../../worlds/local/index.ts';
import { testServerFaults } from '../../nemesis/testing/server-faults.ts';
import { run } from './run.ts';
import { skipReportsInFile } from '../../reports/testing/skip-reports.ts';

skipReportsInFile();

const store = createSuiteDirectory();
afterEach(() => vi.unstubAllEnvs());

testServerFaults(local);

it('detects a real node that acknowledges before its fsync, without any privilege', async () => {
  vi.stubEnv('DTEST_VOLUMES', 'off');
  const { valid, reason, facts } = await run({
    workload: 'rw',
    world: 'local',
    nodes: 1,
    bug: 'wal-ack-before-fsync',
    store,
    nemesis: 'power:torn',
    nemesisInterval: '2s',
    time: '8m',
    failFast: true,
    rate: 100,
    readRatio: 0.8,
    seed: 1,
  });
  expect([valid, reason]).toEqual(['invalid', expect.stringContaining('not linearizable')]);
  expect(facts.healing).toContain('1 of disks passed');
});

it('detects real nodes that order writes by their clocks when a clock jumps', async () => {
  const { valid, reason } = await run({
    workload: 'rw',
    system: 'quorum',
    world: 'local',
    nodes: 3,
    bug: 'abd-wall-clock',
    nemesis: 'clock:jump',
    nemesisInterval: '1s',
    time: '8m',
    failFast: true,
    rate: 100,
    seed: 1,
    store,
  });
  expect([valid, reason]).toEqual(['invalid', expect.stringContaining('not linearizable')]);
});
