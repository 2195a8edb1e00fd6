import { expect, it } from 'vitest';
import { describeSymptom, identifyCause, isSameBug } from './identity.ts';
import type { CauseLink, CauseViolation, FaultRelation } from '../../core/verdict/cause.ts';

const seen = { summary: 'key 3 on n2', atNs: 5, node: 'n2' };
const anomaly = (name: string): CauseViolation => ({
  kind: 'anomaly',
  checker: 'linearizable',
  signature: 'linearizable register',
  anomaly: name,
  ...seen,
});
const crash = (signature: string): CauseViolation => ({ kind: 'crash', signature, ...seen });
const stale = anomaly('stale read');
const lost = anomaly('lost write');
const either = anomaly('stale read or lost write');

const noFault: CauseLink = { kind: 'no-fault' };
const unlinked: CauseLink = { kind: 'unlinked', faults: 2 };
const file = (name: string, number = 1) => ({
  atNs: number,
  path: `/data/${name}-${number}`,
  pathPattern: `/data/${name}-*`,
});
const zeros = { kind: 'damage', origin: 'power loss', form: 'zeros', ...file('wal') } as const;
const full = { kind: 'failed-call', verb: 'write to', error: 'ENOSPC', ...file('wal') } as const;
const after = (relation: FaultRelation, name: string): CauseLink => ({
  kind: 'fault',
  relation,
  atNs: 1,
  fault: { faultId: 0, name },
});
const bug = (violation: CauseViolation, link: CauseLink) => identifyCause({ violation, link });

it.each([
  ['the form of a damage', bug(lost, zeros), bug(lost, { ...zeros, form: 'truncated' })],
  ['the number of a file', bug(lost, zeros), bug(lost, { ...zeros, ...file('wal', 7) })],
  ['the error of a call', bug(lost, full), bug(lost, { ...full, error: 'short' })],
  ['how a loss shows', bug(lost, zeros), bug(either, zeros)],
  [
    'the fault before a crash',
    bug(crash('in flush'), noFault),
    bug(crash('in flush'), after('restarted', 'kill')),
  ],
])('%s does not make another bug', (_, one, other) => {
  expect(isSameBug(one, other)).toBe(true);
});

it.each([
  ['a link', bug(lost, noFault), bug(lost, zeros)],
  ['a link beside none', bug(lost, unlinked), bug(lost, zeros)],
  ['the damaged file', bug(lost, zeros), bug(lost, { ...zeros, ...file('snapshot') })],
  [
    'a failed call before a power loss',
    bug(lost, zeros),
    bug(lost, { ...zeros, afterFailedCall: full }),
  ],
  ['the failed call', bug(lost, full), bug(lost, { ...full, verb: 'fsync of' })],
  ['a value that no client wrote', bug(lost, zeros), bug(anomaly('value never written'), zeros)],
  ['the place of a crash', bug(crash('in flush'), noFault), bug(crash('in load'), noFault)],
])('%s tells two bugs apart', (_, one, other) => {
  expect(isSameBug(one, other)).toBe(false);
});

it('an identity has the values that projects have committed', () => {
  expect(bug(stale, { ...zeros, afterFailedCall: full })).toEqual({
    identity: {
      failure: 'linearizable register',
      anomaly: 'lost write',
      after: 'power loss',
      file: '/data/wal-*',
      call: 'write to',
    },
    title: expect.stringMatching(
      /^lost write, .* dropped unsynced bytes of \/data\/wal-\*$/,
    ) as string,
  });
});

const outage: CauseViolation = { kind: 'outage', signature: 'no leader', ...seen };

it.each<[string, CauseViolation, CauseLink]>([
  ['wrong result', stale, noFault],
  ['wrong result', lost, after('restarted', 'kill')],
  ['wrong result', { ...outage, kind: 'diverged-replicas' }, unlinked],
  ['outage', outage, after('cut-off', 'partition')],
  ['outage', outage, full],
  ['exited', { ...crash('exited'), isUnnamed: true }, unlinked],
])('a failure that names no place is only a symptom, such as %s', (failure, ...cause) => {
  expect(bug(...cause)).toMatchObject({ isApproximate: true });
  expect(bug(...cause).identity).toEqual({ failure });
});

it.each([
  ['a loss in a file', stale, zeros],
  ['a failed call', lost, full],
  ['a crash', crash('in flush'), unlinked],
  ['a crash on a file', crash('in load'), zeros],
] as const)('%s is exact', (_, violation, link) => {
  expect(bug(violation, link)).not.toHaveProperty('isApproximate');
});

it.each(['failed-over', 'source-disrupted'] as const)(
  'a symptom with the relation %s has the link that bug files store',
  (relation) => {
    const symptom = describeSymptom({ violation: stale, link: after(relation, 'kill') });
    expect(symptom?.link).toBe('failed-over');
  },
);
