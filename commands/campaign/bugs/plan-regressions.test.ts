import { expect, it } from 'vitest';
import type { BugFile } from '../../shared/bugs/bug-file.ts';
import { type PlanFlags, omitFlags, toPlanFlags } from '../../shared/bugs/seed-plan.ts';
import { createPlanner } from '../combinations.ts';
import { restoreProgress } from '../saved-progress.ts';
import { parseSeeds } from '../seeds.ts';
import { smallRunArgs } from '../testing/small-plan.ts';
import { planRegressionTests } from './plan-regressions.ts';
import { loadScopes } from './scopes.ts';

/** Plans the tests of a campaign of 20 runs, each with 4 s at 50 operations per second. */
async function planTests(...changes: readonly PlanFlags[]) {
  const planners = [await createPlanner({ workload: 'register', words: smallRunArgs })];
  const remembered = changes.map((change, at): BugFile => {
    const usual = omitFlags(
      toPlanFlags(smallRunArgs),
      'nemesis' in change ? ['nemesis-interval'] : [],
    );
    const flags = { ...usual, ...change };
    return {
      ...{ schema: 2, status: 'fixed', title: `bug ${at}`, path: `${at}.json`, note: '' },
      ...{ system: 'raft', settings: {}, campaigns: [], measured: {} },
      identity: { failure: `a node crashed: ${at}` },
      plan: { workload: 'register', flags, failures: 7, times: 100 },
    };
  });
  const scopes = (await loadScopes(planners)).map((scope) => ({ ...scope, remembered }));
  const seeds = parseSeeds('1..20');
  const none = { lines: [], unconfirmed: [], saved: [], regressions: [] };
  const earlier = restoreProgress(none, seeds, scopes);
  const request = { planners, seeds, earlier, trustValues: false };
  const tests = await planRegressionTests(request, new AbortController().signal);
  return tests.map(({ share, isReduced, planTurn }) => ({ share, isReduced, ...planTurn(1) }));
}

it('a plan with three times the load gets a ninth of the runs', async () => {
  const calm = { nemesis: 'none' };
  expect(await planTests(calm)).toMatchObject([{ share: 10, isReduced: false }]);
  expect(await planTests({ ...calm, rate: '150' })).toMatchObject([{ share: 1, isReduced: false }]);
});

it('a plan whose one run exceeds the budget gets less time, and leaves the others alone', async () => {
  const [long, usual] = await planTests({ time: '10m', 'nemesis-interval': '1m' }, {});
  expect([long?.share, long?.isReduced, usual?.isReduced]).toEqual([1, true, false]);
  expect(long?.timeMs).toBeLessThanOrEqual(12_000);
  expect(long?.faults).not.toEqual([]);
});

it('such a plan gets a lower rate once its time is that of the campaign', async () => {
  const [heavy] = await planTests({ time: '8s', rate: '5000' });
  expect(heavy).toMatchObject({ timeMs: 4000, isReduced: true });
  expect(heavy?.rate).toBeLessThanOrEqual(50 * Math.sqrt(10));
});

it('a schedule keeps all of its faults in less time', async () => {
  const nemesis = JSON.stringify([
    { fault: 'kill', at: '0ms', for: '100s' },
    { fault: 'pause', at: '400s', for: '100s' },
  ]);
  const [long] = await planTests({ time: '10m', nemesis });
  expect(long?.timeMs).toBeLessThanOrEqual(13_000);
  expect(long?.faults.map(({ kind }) => kind)).toEqual(['kill', 'pause']);
});
