import { expect, it } from 'vitest';
import { defineChecker } from '../../../checkers/define-checker.ts';
import { historyOf } from '../../../core/history/history.ts';
import type { Cause, CauseLink, FaultRelation } from '../../../core/verdict/cause.ts';
import type { Verdict } from '../../../core/verdict/verdict.ts';
import { covers, isFollowed } from '../../../diagnosis/bugs/matching.ts';
import { type RunBug, listBugs } from '../../../diagnosis/bugs/run-bugs.ts';
import { findCauses } from '../../../diagnosis/causes.ts';
import { type StoredIdentity, upgradePattern, upgradeSignature } from './upgrade-identity.ts';
import { signatures, statements } from '../../../core/verdict/signatures.ts';

const failure = 'linearizable register';
const either = 'stale read or lost write';
const noFault: CauseLink = { kind: 'no-fault' };
const unlinked: CauseLink = { kind: 'unlinked', faults: 2 };
const file = { atNs: 1, path: '/data/wal-1', pathPattern: '/data/wal-*' };
const damage: CauseLink = { kind: 'damage', origin: 'power loss', ...file };

function after(relation: FaultRelation, name = 'kill'): CauseLink {
  return { kind: 'fault', relation, atNs: 1, fault: { faultId: 0, name } };
}

function findBug(causes: readonly Cause[], verdict: Verdict): RunBug {
  return listBugs({ valid: 'invalid', verdict, causes, exposure: { sinceNs: {} } })[0]!;
}

function show(anomaly: string | null, link: CauseLink, signature = failure): RunBug {
  const seen = { signature, summary: '', atNs: 5 };
  const violation =
    anomaly === null
      ? ({ kind: 'outage', ...seen } as const)
      : ({ kind: 'anomaly', checker: 'linearizable', anomaly, ...seen } as const);
  return findBug([{ violation, link }], { checker: 'any', valid: 'invalid', summary: '' });
}

function load(identity: StoredIdentity) {
  return { ...upgradePattern(identity), title: '' };
}

const stale = { failure, anomaly: 'stale read', after: 'no-fault' };
const restarted = { failure, anomaly: either, after: 'restarted' };
const targeted = { ...stale, after: 'targeted', fault: 'backup' };
const lost = { failure, anomaly: 'lost write', after: 'power loss', file: '/data/wal-*' };
const outage = { failure: 'no leader', after: 'cut-off' };

it.each<[boolean, StoredIdentity, RunBug]>([
  [true, stale, show('stale read', noFault)],
  [true, stale, show(either, unlinked)],
  [false, stale, show('lost write', noFault)],
  [false, stale, show('stale read', after('cut-off'))],
  [false, stale, show('stale read', noFault, 'linearizable queue')],
  [false, { ...stale, after: 'unlinked' }, show('stale read', noFault)],
  [true, restarted, show('lost write', after('restarted', 'power'))],
  [true, restarted, show('stale read', after('restarted'))],
  [false, restarted, show('value never written', after('restarted'))],
  [true, targeted, show('stale read', after('targeted', 'backup'))],
  [false, targeted, show('stale read', after('targeted', 'compact'))],
  [true, lost, show('stale read', damage)],
  [false, lost, show('lost write', unlinked)],
  [true, outage, show(null, after('cut-off'), 'no leader')],
  [false, outage, show(null, after('paused'), 'no leader')],
])('a bug of 0.4.0 covers what it covered then, and no more: %s for %j', (isCovered, old, bug) => {
  expect(covers(load(old), bug)).toBe(isCovered);
});

it.each([lost, { failure: 'a node crashed in flush' }])('%j is the same today', (identity) => {
  expect(upgradePattern(identity)).toEqual({ identity });
});

it.each([
  [true, 'operator', 'a lambda called by flush'],
  [true, 'operator', 'the lambda at store.cc:7'],
  [true, 'operator, at Table::get', 'a lambda called by evict, at Table::get'],
  [false, 'operator', 'a lambda called by evict, at Table::get'],
  [false, 'operator', 'flush'],
  [false, 'Key::operator', 'a lambda called by flush'],
])('a crash in a lambda stays known: %s for %s and %s', (isCovered, old, place) => {
  const toIdentity = (name: string) => ({ failure: `a segmentation fault in ${name}` });
  expect(covers(load(toIdentity(old)), { identity: toIdentity(place), title: '' })).toBe(isCovered);
});

it('another symptom of its checker does not confirm its fix', () => {
  expect(isFollowed(load(stale), show('lost write', after('cut-off')))).toBe(true);
});

it('it still covers the failure of its custom checker', async () => {
  const history = historyOf([]);
  const found = { valid: false, summary: 'broken (a seat is sold twice)', anomaly: 'overbooking' };
  const verdict = await defineChecker({ name: 'seats', check: () => found }).check(history);
  const bug = findBug(findCauses({ history, results: { verdict } })!, verdict);
  const identity = { failure: 'seats: broken', anomaly: 'seats violation', after: 'no-fault' };
  expect(bug.title).toBe('seats: overbooking');
  expect(covers(load(identity), bug)).toBe(true);
  expect(covers(load({ ...identity, failure: 'seats: late' }), bug)).toBe(false);
});

it.for([
  ['liveness: a node is # entries behind', undefined, signatures.protocolNotHealed],
  [signatures.leaderChurn, undefined, signatures.leaderChurn],
  ['recovery: no node served a write', undefined, signatures.protocolNotServing],
  [
    'recovery: with a node killed, a read failed',
    'recovery violation',
    `recovery: ${statements.failedProbe}`,
  ],
  [
    `recovery: ${statements.lostRequests}`,
    'recovery violation',
    `recovery: ${statements.lostRequests}`,
  ],
] as const)(
  'the stored signature "%s" is that of the same finding today',
  ([stored, anomaly, today]) => {
    expect(upgradeSignature({ failure: stored, ...(anomaly && { anomaly }) }).failure).toBe(today);
  },
);
