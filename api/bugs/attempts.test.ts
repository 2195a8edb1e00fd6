import { expect, it } from 'vitest';
import type { Bug } from '../../diagnosis/bugs/identity.ts';
import type { RunOptions } from '../../index.ts';
import { listBugs } from '../../diagnosis/bugs/run-bugs.ts';
import { createBudget } from '../budget.ts';
import { createConfirmation, searchForBug } from '../replay/confirmation.ts';
import { createRunRequest } from '../run/run.ts';
import { judgeAttempt, simulateAttempt } from './attempts.ts';
import type { BugFile } from './bug-file.ts';

const crash = { identity: { failure: 'a node crashed: full queue' }, title: 'crash' };
const lostWrite = {
  identity: { failure: 'linearizable register', anomaly: 'lost write', after: 'power loss' },
  title: 'lost write',
};

function planRun(options: RunOptions) {
  const load = { nemesis: 'none', nodes: 3, time: '1s', keys: 1, rate: 100, seed: 1 };
  return createRunRequest({ ...load, workload: 'rw', world: 'sim', ...options });
}

it.each<[string, string, Bug, RunOptions]>([
  ['passed', 'has been checked in full', crash, {}],
  ['inconclusive', 'has ended at it', crash, { failFast: true }],
  ['inconclusive', 'needs the check that it has stopped', lostWrite, {}],
])('a run with only a known stale read is %s if it %s', async (outcome, _, bug, options) => {
  const { plan, parts } = await planRun({ reads: 'local', ...options });
  const results = await simulateAttempt(plan, parts);
  const remembered = listBugs(results).map((each) => ({ ...each, status: 'known' }) as BugFile);
  expect(remembered).not.toEqual([]);
  expect(judgeAttempt(results, { bug, remembered })).toBe(outcome);
});

it.each<[RunOptions, RegExp]>([
  [{ nemesis: 'kill', nemesisInterval: '1h' }, /^no fault had an effect; use dtest remember/u],
  [{ workload: 'register', concurrency: 30, ops: 30 }, /^no cas ever succeeded/u],
])('a search with %j says why its runs did not count', async (options, reason) => {
  const { plan, parts } = await planRun(options);
  const search = {
    target: { bug: crash, remembered: [] },
    planTurn: () => plan,
    attempt: () => simulateAttempt(plan, parts),
    passesSoFar: 0,
    needed: 1,
    budget: createBudget('1'),
  };
  const found = await searchForBug(search, {});
  expect(createConfirmation(undefined, { ...found, needed: 1 }).whyInconclusive).toMatch(reason);
});
