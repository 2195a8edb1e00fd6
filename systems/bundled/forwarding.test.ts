import { expect, it } from 'vitest';
import { simulate } from '../../commands/shared/evaluate/simulate.ts';
import { planCommand } from '../../commands/testing/plans.ts';

it('a duplicate of a forwarded write is not both rejected and applied', async () => {
  const plan = planCommand(
    'append --system chain --swarm wide --time 6s --set heartbeatMs=10 --set electionMs=40 ' +
      '--nemesis partition,ambush --nemesis-interval 300ms --seed 1',
  );
  const { valid, reason } = (await simulate(plan)).results;
  expect(valid, reason).toBe('valid');
});
