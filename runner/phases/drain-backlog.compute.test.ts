// @module-tag gate
import { expect, it } from 'vitest';
import { simulate } from '../../commands/shared/evaluate/simulate.ts';
import { planCommand } from '../../commands/testing/plans.ts';
import { getBundledParts } from '../../plan/registry/parts.ts';
import { findSeed } from '../../core/testing/find-seed.ts';

it('a cluster that retrying clients have overloaded gets the time to recover', async () => {
  const command =
    'txn-list-append --nodes 3 --concurrency 30 --rate 100 --time 5s --keys 1 --timeout 2900ms --nemesis none ' +
    '--set sessions=on --set requestTimeoutMs=500 --set maxBatch=1 --set maxInflight=1';
  const { workload, system } = getBundledParts('txn-list-append', 'raft');
  // Only a system with campaign hints gets that time.
  const { campaign: _, ...simulation } = system.simulation!;
  const parts = { workload, system: { ...system, simulation } };
  const { plan } = await findSeed(
    async (seed) => {
      const candidate = planCommand(`${command} --seed ${seed}`);
      return { plan: candidate, ...(await simulate(candidate, { parts })) };
    },
    ({ results }) => results.valid === 'invalid',
    { from: 3_001_301 },
  );
  const { valid, reason } = (await simulate(plan)).results;
  expect(valid, reason).toBe('valid');
});

it('a cluster that cannot serve all clients within their timeout is valid if it serves a few', async () => {
  const plan = planCommand(
    'counter --system chain --concurrency 30 --rate 600 --time 10s --ops 600 --timeout 500ms --nemesis ' +
      'partition:isolate-one,partition:majority,partition:bridge,partition:one-way,kill,pause:one,pause:leader,power:one,power:leader,' +
      'power:minority,power:after-sending,power:after-syncing,disk:full,disk:sync-error,flaky:loss,flaky:duplication,flaky:slow ' +
      '--nemesis-interval 300ms --set sessions=on --set snapshotEntries=1000 --set queries=any --set maxBatch=1 --seed 7200203',
  );
  // With the random choices of this seed, the run is invalid if all clients resume at once.
  const { valid, reason } = (await simulate({ ...plan, seed: 7_200_201 })).results;
  expect(valid, reason).toBe('valid');
});
