import { describe, expect, it } from 'vitest';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import type { RunOptions } from '../../commands/run/run.ts';
import {
  type RecordedResult,
  runWithoutReports,
} from '../../commands/testing/run-without-reports.ts';

const store = createSuiteDirectory();

function runLocally(options: RunOptions): Promise<RecordedResult> {
  return runWithoutReports({ world: 'local', nodes: 3, seed: 1, store, ...options });
}

describe.concurrent('a run through a load balancer', () => {
  it('passes a correct system while nodes are killed and restarted', async () => {
    const results = await runLocally({
      workload: 'register',
      time: '8s',
      rate: 100,
      viaBalancer: 'two-choices',
      nemesis: 'kill,pause',
      nemesisInterval: '2s',
    });
    expect(results.valid, results.reason).toBe('valid');
    expect(Object.values(results.stats.shares ?? {}).every((bytes) => bytes > 0)).toBe(true);
  });

  it('detects an incorrect system', async () => {
    const results = await runLocally({
      workload: 'register',
      // The run stops at the first stale read, however few operations the machine manages per second.
      time: '8m',
      failFast: true,
      viaBalancer: 'round-robin',
      reads: 'local',
      nemesis: 'none',
    });
    expect(results.valid, results.reason).toBe('invalid');
  });

  it('also works with an HAProxy that the definition starts beside each node', async () => {
    const results = await runLocally({
      system: './systems/custom/testing/haproxy.system.ts',
      time: '6s',
      rate: 100,
      nemesis: 'kill',
      nemesisInterval: '2s',
    });
    expect(results.valid, results.reason).toBe('valid');
  });

  const overHttp = './systems/custom/testing/kv.system.ts';

  it.each([
    ['least', overHttp],
    ['haproxy', overHttp],
    ['nginx', overHttp],
    ['haproxy', 'quorum'],
    ['nginx', 'quorum'],
  ])('by %s reaches every node of %s', async (viaBalancer, system) => {
    const results = await runLocally({
      system,
      viaBalancer,
      time: '3s',
      rate: 100,
      nemesis: 'none',
    });
    expect(results.valid, results.reason).toBe('valid');
    const shares = Object.values(results.stats.shares ?? {});
    expect([shares.length, Math.min(...shares) > 0]).toEqual([3, true]);
  });
});
