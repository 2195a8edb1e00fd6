import { expect, it } from 'vitest';
import { simulate } from '../../api/plan/simulate.ts';
import { planCommand } from '../../api/testing/plans.ts';
import { createPlanner } from '../../campaign/combinations.ts';

it('a cluster that retrying clients have overloaded gets the time to recover', async () => {
  const plan = planCommand(
    'txn-list-append --nodes 3 --concurrency 30 --rate 100 --time 5s --keys 1 --timeout 2900ms --nemesis none ' +
      '--set sessions=on --set requestTimeoutMs=500 --set maxBatch=1 --set maxInflight=1 --seed 3001301',
  );
  expect((await simulate({ ...plan, revision: 1 })).results.valid).toBe('invalid');
  const { valid, reason } = (await simulate(plan)).results;
  expect(valid, reason).toBe('valid');
});

it('a cluster that cannot serve all clients within their timeout is valid if it serves a few', async () => {
  const words = '--system chain --swarm wide --nemesis all --time 10s'.split(' ');
  const planner = await createPlanner({ workload: 'counter', words, revision: 2 });
  const plan = planner.planFor(7200203);
  expect(plan).toMatchObject({ concurrency: 30, settings: { sessions: 'on', maxBatch: '1' } });
  const { valid, reason } = (await simulate(plan)).results;
  expect(valid, reason).toBe('valid');
});
