import { expect, it } from 'vitest';
import { isThorough } from '../../core/testing/tries.ts';
import { historyOf } from '../../core/history/history.ts';
import { listBugs } from '../../diagnosis/bugs/run-bugs.ts';
import { lock } from '../../workloads/lock.ts';
import { createSearchPlanner } from '../../scripts/bugs/search.ts';
import { simulate } from '../shared/evaluate/simulate.ts';
import { createSimulatingPool } from '../shared/attempts/simulating-pool.ts';
import { loadParts } from '../../plan/registry/parts.ts';
import { createBudget } from '../../plan/options/budget.ts';
import { searchPlan } from './search-plan.ts';

it.runIf(isThorough)(
  'a shrunk bank is still opened, and does not fail without its bug',
  async () => {
    const args = 'bank -n 3 --rate 200 --time 500ms --nemesis none'.split(' ');
    const plan = createSearchPlanner({ system: 'raft', bug: 'client-txn-in-steps', words: args })(
      1,
    );
    const { execution, results } = await simulate(plan);
    await using pool = createSimulatingPool({});
    const search = {
      pool,
      parts: await loadParts(plan),
      bug: listBugs(results)[0]!,
      isFirstBug: true,
      results,
      budget: createBudget('100'),
    };
    const { best } = (await searchPlan({ ...execution, plan }, search))!;
    expect(best.operations?.[0]?.op).toBe('open-accounts');
    expect(best.operations?.length).toBeLessThan(15);
    const fixed = await simulate({ ...best, settings: { ...best.settings, bug: 'none' } });
    expect(fixed.results.valid).not.toBe('invalid');
  },
);

it("a candidate is discarded if a client releases another's lock", () => {
  const isMisused = (process: number) => {
    const common = { index: 0, timeNs: 0, key: 0, value: 7 };
    const history = historyOf([
      { ...common, process: 1, op: 'acquire', phase: 'ok' },
      { ...common, index: 1, process, op: 'release', phase: 'invoke' },
      // A buggy store may give it the same token afterwards.
      { ...common, index: 2, process, op: 'acquire', phase: 'ok' },
    ]);
    return lock.isMisused?.({ concurrency: 3, keys: 1, opsPerKey: 1, readRatio: 0 }, history);
  };
  expect([1, 2, 4].map(isMisused)).toEqual([false, true, false]);
});
