import { expect, it } from 'vitest';
import { getLeadingFinding } from '../../diagnosis/findings.ts';
import { smallPlan } from '../campaign/testing/small-plan.ts';
import { getBundledSystem } from '../../plan/registry/find-system.ts';
import { formatRunCommand } from '../../plan/command-line.ts';
import { simulate } from '../shared/evaluate/simulate.ts';

it('with invariants off, only clients and observers detect violations, and the command has the flag', async () => {
  const findFailingChecker = async (invariants: string): Promise<string | undefined> => {
    const args = ['--bug', 'raft-quorum-half', '--nodes', '4', '--invariants', invariants];
    const { results } = await simulate(smallPlan(3, ...args));
    return getLeadingFinding(results)?.checker;
  };
  expect(await findFailingChecker('on')).toBe('invariants');
  expect(await findFailingChecker('off')).toBe('liveness');
  const command = formatRunCommand(smallPlan(1, '--invariants', 'off'), getBundledSystem('raft'));
  expect(command).toContain(' --invariants off ');
});
