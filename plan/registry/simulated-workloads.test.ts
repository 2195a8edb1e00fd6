import { expect, it } from 'vitest';
import { smallRunArgs } from '../../commands/campaign/testing/small-plan.ts';
import { simulate } from '../../commands/shared/evaluate/simulate.ts';
import { planCommand } from '../../commands/testing/plans.ts';

async function resultsOf(workload: string, commandLine: string, seed: number) {
  const plan = planCommand(`${workload} ${smallRunArgs.join(' ')} ${commandLine} --seed ${seed}`);
  return (await simulate(plan)).results;
}

it.each(['write-skew', 'long-fork', 'unique-ids', 'monotonic', 'lease', 'watch'])(
  '%s is valid on Raft under faults',
  async (workload) => {
    const { valid, reason } = await resultsOf(workload, '--time 10s --nemesis-interval 3s', 1);
    expect(valid, reason).toBe('valid');
  },
);

const forgetful =
  '--system primary-backup --set replication=async --invariants off --nemesis partition:isolate-leader --nemesis-interval 2s';

it.each([
  ['unique-ids', 'unique-ids', forgetful],
  ['monotonic', 'monotonic', forgetful],
  ['watch', 'watch', forgetful],
  ['lease', 'lock', forgetful],
])('%s detects a store that loses writes', async (workload, checker, commandLine) => {
  let isDetected = false;
  for (let seed = 1; seed <= 20 && !isDetected; seed++) {
    const { parts = [] } = (await resultsOf(workload, commandLine, seed)).verdict;
    isDetected = parts.some((part) => part.checker === checker && part.valid === 'invalid');
  }
  expect(isDetected).toBe(true);
});
