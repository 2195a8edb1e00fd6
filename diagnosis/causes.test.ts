// What a finding becomes: a cause, and then a bug. `links/cause-links.test.ts` tests the choice of the link.
import { expect, it } from 'vitest';
import { readRecords } from '../commands/shared/explain/testing/recorded-story.ts';
import type { Cause, CauseCall, FaultExperiment } from '../core/verdict/cause.ts';
import type { RunFinding } from '../core/verdict/finding.ts';
import { listBugsAndDoubts } from './bugs/run-bugs.ts';
import { findCauses } from './causes.ts';
import { addExperiment } from './experiment/shortened-runs.ts';

/** Returns the bug of a finding that follows a crash of another node. */
async function findBug(fields: object) {
  const records = await readRecords(
    '1.0 n1 violation - n1 exited | {"kind":"crash","signature":"a node crashed: first"}\n',
  );
  const finding = {
    status: 'violation',
    kind: 'crash',
    signature: 'it',
    checker: 'crashes',
    evidence: { kind: 'statement' },
    summary: 'n2 failed',
    node: 'n2',
    atNs: 5e9,
    ...fields,
  } as RunFinding;
  const judged = { ...records.results, findings: [...records.results.findings!, finding] };
  const causes = findCauses({ ...records, results: judged })!;
  return listBugsAndDoubts({ ...judged, valid: 'invalid', causes }).at(-1)!;
}

const twoReports = { kind: 'reports', reports: [], site: { atNs: 5e9 } };
const detected = { kind: 'logged-failure', report: { kind: 'data race' } };

it.each<[string, 'exact' | 'approximate', object, violation: object | undefined]>([
  ['a crash', 'exact', {}, { kind: 'crash', signature: 'it', node: 'n2', atNs: 5e9 }],
  ['a crash without words', 'approximate', { isUnnamed: true }, { isUnnamed: true }],
  ['a crash that lost data', 'exact', { hasLostData: true }, { hasLostData: true }],
  ['a logged failure', 'exact', { kind: 'logged-failure' }, { kind: 'logged-failure' }],
  ['the report of a detector', 'exact', detected, { isRule: true }],
  [
    "a match of the user's pattern",
    'exact',
    { kind: 'anomaly', checker: 'log-patterns' },
    { checker: 'log-patterns', signature: 'it', isRule: true },
  ],
  [
    'a second leader',
    'approximate',
    { kind: 'two-leaders', evidence: twoReports },
    { kind: 'two-leaders', atNs: 5e9 },
  ],
  [
    'an outage without a time',
    'approximate',
    { kind: 'outage', node: 'n3', atNs: undefined },
    { atNs: null },
  ],
  ['a doubt about a crash', 'exact', { status: 'doubt' }, undefined],
  [
    'a doubt about a logged failure',
    'exact',
    { status: 'doubt', kind: 'logged-failure' },
    undefined,
  ],
  [
    'a doubt about a crash without words',
    'approximate',
    { status: 'doubt', isUnnamed: true },
    undefined,
  ],
  ['a doubt about an outage', 'approximate', { status: 'doubt', kind: 'outage' }, undefined],
])('%s is an %s bug', async (_, precision, fields, violation) => {
  const { summary, isApproximate, cause } = await findBug(fields);
  expect([summary, isApproximate]).toEqual(['n2 failed', precision === 'approximate' || undefined]);
  expect(cause?.violation).toEqual(violation && expect.objectContaining(violation));
});

it('a bug keeps the signal whose stack could not be read', async () => {
  expect((await findBug({ unreadSignal: 'an abort' })).unreadSignal).toBe('an abort');
});

const createCall = (role: CauseCall['role'], atNs: number, text = 'write'): CauseCall => ({
  role,
  node: 'n1',
  atNs,
  text,
});
const needed = createCall('failed', 1);
const withStack = { ...needed, stack: [] };
const earlier = createCall('failed', 0);
const sameInstant = createCall('failed', 1, 'fsync');
const dropped = createCall('dropped', 2);

it.each<[FaultExperiment['outcome'], link: string, CauseCall[], expected: CauseCall[] | undefined]>(
  [
    ['last-needed', 'unlinked', [earlier, sameInstant, dropped], [needed, dropped]],
    ['last-needed', 'failed-call', [earlier, withStack], [withStack, earlier]],
    ['no-fault', 'unlinked', [earlier], undefined],
    ['unfinished', 'unlinked', [earlier], [earlier]],
  ],
)(
  'an experiment that ends as %s keeps the proven calls of a link that is %s',
  (outcome, kind, calls, expected) => {
    const experiment = { outcome, act: { call: needed } } as FaultExperiment;
    const added = addExperiment({ link: { kind }, calls } as unknown as Cause, experiment);
    expect([added.experiment, added.calls]).toEqual([experiment, expected]);
  },
);
