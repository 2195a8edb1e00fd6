import { expect, it } from 'vitest';
import type { Results } from '../../core/run/run.ts';
import type { Cause } from '../../core/verdict/cause.ts';
import { listBugs, showsBug } from '../../diagnosis/bugs/run-bugs.ts';
import { simulate } from '../plan/simulate.ts';
import type { BugFile } from '../bugs/bug-file.ts';
import { createRunRequest } from '../run/run.ts';
import { chooseCountedBug } from './recurrence.ts';

it('on a real cluster, an earlier replay counts whichever fault its violation was linked to', async () => {
  const options = { nemesis: 'none', nodes: 3, time: '1s', keys: 1, rate: 100, seed: 1 };
  const { plan, parts } = await createRunRequest({ ...options, world: 'sim', reads: 'local' });
  const { results } = await simulate(plan, { parts });
  const bug = listBugs(results)[0]!;
  const link = { kind: 'fault', relation: 'cut-off', atNs: 0, fault: { name: 'partition' } };
  const replay: Results = { ...results, causes: [{ ...bug.cause, link } as Cause] };
  const known = [{ status: 'known' } as BugFile];
  expect(showsBug(replay, chooseCountedBug({ bug, remembered: [] }, 'docker'))).toBe(true);
  expect(showsBug(replay, chooseCountedBug({ bug, remembered: known }, 'docker'))).toBe(false);
  expect(showsBug(replay, chooseCountedBug({ bug, remembered: [] }, 'sim'))).toBe(false);
});
