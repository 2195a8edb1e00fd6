import { expect, it } from 'vitest';
import { judgeAttempt, summarizeAttempt } from '../../diagnosis/bugs/attempts.ts';
import type { BugPattern } from '../../diagnosis/bugs/matching.ts';
import type { RunOptions } from '../../index.ts';
import { simulate } from '../shared/evaluate/simulate.ts';
import { createRunRequest } from '../run/run.ts';

const crash = { identity: { failure: 'a node crashed: full queue' }, title: 'crash' };
const lostWrite = {
  identity: { failure: 'linearizable register', anomaly: 'lost write', after: 'power loss' },
  title: 'lost write',
};

const wrongResult = { identity: { failure: 'wrong result' }, title: 'wrong' };

async function attempt(options: RunOptions) {
  const load = { nemesis: 'none', nodes: 3, time: '1s', keys: 1, rate: 100, seed: 1 };
  const request = await createRunRequest({ ...load, workload: 'rw', world: 'sim', ...options });
  return summarizeAttempt((await simulate(request.plan, request)).results);
}

it.each<[string, string, BugPattern, RunOptions]>([
  ['passed', 'has been checked in full', crash, {}],
  ['inconclusive', 'has ended at it', crash, { failFast: true }],
  ['inconclusive', 'needs the check that it has stopped', lostWrite, {}],
  ['recurred', 'may as well show the target', { ...wrongResult, needs: [] }, {}],
  ['inconclusive', 'lacks what the target needs', { ...wrongResult, needs: ['restart'] }, {}],
  ['inconclusive', 'lacks the line of the target', { ...wrongResult, logLine: 'stale' }, {}],
])('a run with only a known stale read is %s if it %s', async (outcome, _, bug, options) => {
  const run = await attempt({ reads: 'local', ...options });
  const remembered = [{ ...wrongResult, status: 'known' as const }];
  expect(run.bugs).not.toEqual([]);
  expect(judgeAttempt(run, { bug, remembered }).kind).toBe(outcome);
});

it('a crash without a stack is no evidence for the fix of a known one', () => {
  const known = {
    identity: { failure: 'a bus error in load' },
    title: '',
    status: 'known',
  } as const;
  const bugs = [{ ...crash, unreadSignal: 'a bus error' }];
  const run = { valid: 'invalid', reason: '', bugs, isComplete: true, hasGap: false } as const;
  expect(judgeAttempt(run, { bug: known, remembered: [known] })).toEqual({
    kind: 'doubt',
    reason: expect.stringContaining('install GDB') as string,
  });
});

it.each<[RunOptions, RegExp]>([
  [{ nemesis: 'kill', nemesisInterval: '1h' }, /^no fault had an effect; use dtest remember/u],
  [{ workload: 'register', concurrency: 30, ops: 30 }, /^no cas ever succeeded/u],
])('a search with %j says why its runs did not count', async (options, reason) => {
  expect(judgeAttempt(await attempt(options), { bug: crash, remembered: [] })).toEqual({
    kind: 'inconclusive',
    reason: expect.stringMatching(reason) as string,
  });
});
