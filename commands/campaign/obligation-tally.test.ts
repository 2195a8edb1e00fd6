import { expect, it } from 'vitest';
import { createUntried } from '../../core/verdict/obligations.ts';
import { ObligationTally } from './obligation-tally.ts';
import { type RunEvidence, digestRecord } from './run-evidence.ts';
import type { ResultLine } from './result-line.ts';

const asked = [{ kind: 'fault', name: 'compact', isRequired: true, reason: 'unseen' }] as const;

function summarize(...runs: (RunEvidence & { seed: number; isConclusive?: boolean })[]) {
  const tally = new ObligationTally();
  for (const { isConclusive = true, ...run } of runs)
    tally.add({ combination: 0, ...run } as ResultLine, isConclusive);
  const members = [{ index: 0, workload: 'rw', asked }];
  const record = tally.summarize({ system: 'store', settings: '', members });
  return Object.fromEntries(record.map((entry) => [entry.name, entry]));
}

it('an obligation stays open if no run mentions it', () => {
  expect(summarize({ seed: 1 }).compact).toMatchObject({ exercised: 0, reason: 'unseen' });
});

it('only a conclusive run is evidence', () => {
  const tried = ['fault compact'];
  expect(summarize({ seed: 1, tried, isConclusive: false }).compact?.exercised).toBe(0);
  expect(summarize({ seed: 1, tried }, { seed: 2 }).compact?.exercised).toBe(1);
});

it('the reason is that of the lowest seed, in any order of the runs', () => {
  const runs = [3, 1, 2].map((seed) => ({ seed, untried: { 'fault compact': `seed ${seed}` } }));
  for (const order of [runs, runs.toReversed()])
    expect(summarize(...order).compact).toMatchObject({ isRequired: true, reason: 'seed 1' });
});

it('a campaign has missed a situation only if all its conclusive runs have', () => {
  const missed = digestRecord([createUntried('failover', 'no other node took over')]);
  const inconclusive = { seed: 2, isConclusive: false };
  expect(summarize({ seed: 1, ...missed }, inconclusive)).toHaveProperty('failover');
  expect(summarize({ seed: 1, ...missed }, { seed: 2 })).not.toHaveProperty('failover');
});

it("an operation counts under the name of the client's request", () => {
  const entry = { kind: 'operation', isRequired: true, exercised: 1 } as const;
  const record = ['add-and-get', 'put-entry'].map((name) => ({ ...entry, name }));
  expect(digestRecord(record).tried).toEqual(['operation increment', 'operation write']);
});
