import { expect, it } from 'vitest';
import { Termination } from '../../core/concurrent/termination.ts';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import { createSimulatorPool } from './pool.ts';
import { type SaverOptions, openFailureSaver } from './saver.ts';
import { smallPlan } from './testing/small-plan.ts';
import { TimeLimit } from './time-limit.ts';

const path = createSuiteDirectory();

type Shortest = Parameters<Awaited<ReturnType<typeof openFailureSaver>>['saveShortest']>;

/** Tries to save a shortened run where that is impossible, and returns the notes of the campaign. */
async function saveShortest(interrupted?: AbortSignal) {
  await using pool = createSimulatorPool(1, interrupted);
  using timeLimit = new TimeLimit(Infinity, interrupted);
  const planners = [{ planFor: (seed: number) => smallPlan(seed) }];
  const bugs = { listGroups: () => [] };
  const options = { path, store: '/dev/null/store', each: 1, planners, bugs, pool, timeLimit };
  await using saver = await openFailureSaver(options as unknown as SaverOptions);
  const run = [{ line: { combination: 0, seed: 1 } }, { experiment: {} }] as unknown as Shortest;
  expect(await saver.saveShortest(...run)).toBe(false);
  return saver.problems;
}

it('says why a shortened run could not be saved', async () => {
  expect(await saveShortest()).toEqual([expect.stringMatching(/^seed 1: .*\/dev\/null\/store/)]);
});

it('does not call a failure unsaved if only its shortened run was given up', async () => {
  const interruption = new AbortController();
  interruption.abort(new Termination('SIGTERM'));
  expect(await saveShortest(interruption.signal)).toEqual([]);
});
