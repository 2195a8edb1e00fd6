import { expect, it } from 'vitest';
import type { Results } from '../../core/run/run.ts';
import type { Cause } from '../../core/verdict/cause.ts';
import { showsBug } from '../../diagnosis/bugs/matching.ts';
import { listBugs } from '../../diagnosis/bugs/run-bugs.ts';
import { simulate } from '../shared/evaluate/simulate.ts';
import { createRunRequest } from '../run/run.ts';

it('an earlier replay counts whichever fault its violation was linked to', async () => {
  const options = { nemesis: 'none', nodes: 3, time: '1s', keys: 1, rate: 100, seed: 1 };
  const { plan, parts } = await createRunRequest({ ...options, world: 'sim', reads: 'local' });
  const { results } = await simulate(plan, { parts });
  const bug = listBugs(results)[0]!;
  const link = { kind: 'fault', relation: 'cut-off', atNs: 0, fault: { name: 'partition' } };
  const replay: Results = { ...results, causes: [{ ...bug.cause, link } as Cause] };
  expect(bug.cause?.link.kind).toBe('no-fault');
  expect(showsBug(replay, bug)).toBe(true);
});
