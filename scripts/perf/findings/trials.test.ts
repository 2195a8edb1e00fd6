import { expect, it } from 'vitest';
import { detectNamespaces } from '../../../worlds/local/namespaces/support.ts';
import { noRuns, addRun } from './measured.ts';
import { trials } from './trials.ts';
import { planTrial } from './try.ts';

// Without network namespaces, faults on the links of a database need containers.
const world = detectNamespaces().problem === undefined ? '' : ' --world docker';

it.each(trials)('$name is a valid command with enough time for its faults', ({ commandLine }) => {
  const flags = commandLine.includes('--world') ? '' : world;
  const { plan } = planTrial(`${commandLine} --seed 1${flags}`);
  expect(plan.faults.length > 0).toBe(!commandLine.includes('--nemesis none'));
});

it('counts every run, and keeps the violation with the fewest operations', () => {
  const runs = [
    { valid: 'invalid', reason: 'long', excerpt: ['a', 'b', 'c'], seconds: 1 },
    { valid: 'invalid', reason: 'short', excerpt: ['a', 'b'], seconds: 2 },
    { valid: 'invalid', reason: 'by a log', excerpt: [], seconds: 3 },
    { valid: 'unknown', reason: 'no start', excerpt: [], seconds: 4 },
  ] as const;
  expect(runs.reduce(addRun, noRuns)).toMatchObject({
    runs: 4,
    valid: 0,
    invalid: 3,
    smallest: { reason: 'short' },
  });
});
