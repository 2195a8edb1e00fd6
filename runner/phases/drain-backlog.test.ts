import { expect, it } from 'vitest';
import { simulate } from '../../api/run/simulate.ts';
import { createPlanner } from '../../campaign/combinations.ts';
import { createSearchPlanner } from '../../scripts/bugs/search.ts';

it('a cluster that retrying clients have overloaded gets the time to recover', async () => {
  const words = [
    'txn-list-append --nodes 3 --concurrency 30 --rate 100 --time 5s --keys 1 --timeout 2900ms --nemesis none',
    '--set sessions=on --set requestTimeoutMs=500 --set maxBatch=1 --set maxInflight=1',
  ].flatMap((line) => line.split(' '));
  const plan = createSearchPlanner({ system: 'raft', bug: null, words })(3001301);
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
