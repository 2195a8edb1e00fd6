// @module-tag gate
// The four properties allow UNKNOWN for every subject. These tests demand a verdict where nothing is in its way.
import { describe, expect, it } from 'vitest';
import { findSeed } from '../../core/testing/find-seed.ts';
import { exitCodes } from '../../core/verdict/exit-codes.ts';
import { type BugName, bugs } from './bugs.ts';
import { type Case, toPlainCase } from './case.ts';
import { listFalseClaims } from './claims.ts';
import { executeCase } from './execute.ts';
import { examineCase } from './properties.ts';
import { type Kind, kinds } from './traits.ts';

/** dtest gives at best UNKNOWN for these bugs, or passes them as `known-mistakes.ts` says. */
const neverInvalid: readonly BugName[] = [
  'update-always-fails',
  'most-updates-fail',
  'reversed-list',
  'write-breaks-read',
];

function createCase(kind: Kind, bug: BugName | undefined, changes: Partial<Case> = {}): Case {
  return { ...toPlainCase({ kind, traits: [], bug, command: 'run', seed: 1 }), ...changes };
}

it.each(kinds)('a correct %s is VALID', async (kind) => {
  const { trial, mistakes } = await examineCase(createCase(kind, undefined));
  expect(trial.exitCode, trial.reason).toBe(exitCodes.valid);
  expect(trial.records.flatMap(({ damage }) => damage)).toEqual([]);
  expect(mistakes).toEqual([]);
});

// The bugs of several kinds take turns.
const detectable = (Object.keys(bugs) as BugName[])
  .filter((bug) => bugs[bug].whyInvisible === undefined && !neverInvalid.includes(bug))
  .map((bug, at) => [bugs[bug].kinds[at % bugs[bug].kinds.length]!, bug] as const);

it.each(detectable)(
  'a %s with the bug %s is INVALID once that has done damage',
  async (kind, bug) => {
    const { trial, rating } = await findSeed(
      (seed) => examineCase(createCase(kind, bug, { seed })),
      (each) => each.rating !== 'missed',
    );
    expect(rating, trial.reason).toBe('right');
  },
);

describe('a campaign', () => {
  const command = 'campaign';

  it('passes a correct service whose project knows its data race', async () => {
    const { exitCode, reason } = await executeCase(
      createCase('service', undefined, { command, bugFile: 'known' }),
    );
    expect(reason).toContain('1 known bug');
    expect(exitCode).toBe(exitCodes.valid);
  });

  it('fails if a fixed bug is back', async () => {
    const { exitCode, reason } = await executeCase(
      createCase('store', 'crash', { command, bugFile: 'fixed' }),
    );
    expect(reason).toContain('1 returned bug');
    expect(exitCode).toBe(exitCodes.invalid);
  });

  it('reaches its time limit in virtual time, and at the same point each time', async () => {
    const given = createCase('store', undefined, { command, timeLimitMs: 35_000 });
    const first = await executeCase(given);
    const second = await executeCase(given);
    expect(first.records.map(({ wasCutShort }) => wasCutShort)).toEqual([false, true]);
    expect(second.records).toEqual(first.records);
    expect(second.reason).toBe(first.reason);
  });
});

it('a story is false if the record has other nodes, faults and keys', async () => {
  const trial = await executeCase(createCase('store', 'no-sync'));
  expect(listFalseClaims(trial)).toEqual([]);
  const records = trial.records.map((record) => ({ ...record, events: [], damage: [] }));
  expect(listFalseClaims({ ...trial, records })).toEqual(
    expect.arrayContaining(
      [/killed"$/, /leader in term \d+"$/, /^it names key \d+/, /^it links the violation/].map(
        (pattern): unknown => expect.stringMatching(pattern),
      ),
    ),
  );
});
