import { expect, it } from 'vitest';
import { RecoveryTally } from './recovery-tally.ts';

const catchUp = { demand: 'that replicas catch up', reason: 'they report no index' };
const failover = { demand: 'that a leader is replaced', reason: 'it is fixed', remedy: 'elect it' };

const lines = [
  { combination: 0, seed: 1, longestRecovery: { minMs: 40 }, waived: [failover] },
  { combination: 0, seed: 7, longestRecovery: { minMs: 900 }, waived: [catchUp] },
  { combination: 0, seed: 4, longestRecovery: { minMs: 900, missing: 'no write succeeded' } },
  { combination: 1, seed: 1, waived: [catchUp] },
  { combination: 2, seed: 1, waived: [catchUp] },
];

function summarize(added: typeof lines) {
  const tally = new RecoveryTally();
  for (const line of added) tally.add(line);
  return tally.summarize(['store', 'store', 'queue']);
}

it('keeps the longest recovery and counts the waivers of each system, in any order', () => {
  expect(summarize(lines)).toEqual({
    longestRecovery: { minMs: 900, missing: 'no write succeeded', combination: 0, seed: 4 },
    waived: [
      { ...catchUp, system: 'store', runs: 2 },
      { ...catchUp, system: 'queue', runs: 1 },
      { ...failover, system: 'store', runs: 1 },
    ],
  });
  expect(summarize(lines.toReversed())).toEqual(summarize(lines));
});

it('adds no field for older results', () => {
  const tally = new RecoveryTally();
  tally.add({ combination: 0, seed: 1 });
  expect(tally.summarize(['store'])).toEqual({});
});
