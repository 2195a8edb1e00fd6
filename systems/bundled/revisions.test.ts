import { expect, it } from 'vitest';
import { simulate } from '../../api/plan/simulate.ts';
import { planCommand } from '../../api/testing/plans.ts';

it('a plan of the third revision reproduces the rejected write that was applied', async () => {
  const plan = planCommand(
    'append --system chain --swarm wide --time 6s --set heartbeatMs=10 --set electionMs=40 ' +
      '--nemesis partition,ambush --nemesis-interval 300ms --seed 1',
  );
  expect((await simulate({ ...plan, revision: 3 })).results.valid).toBe('invalid');
  const { valid, reason } = (await simulate(plan)).results;
  expect(valid, reason).toBe('valid');
});
