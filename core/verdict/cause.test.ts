import { expect, it } from 'vitest';
import { type CauseLink, type CauseViolation, describeCause } from './cause.ts';

const seen = { signature: 'linearizable register', summary: '', atNs: 1 };
const loss: CauseViolation = { ...seen, kind: 'anomaly', checker: '', anomaly: 'lost write' };
const file = { atNs: 0, path: '/data/log-7', pathPattern: '/data/log-*' };
const shortWrite = { ...file, kind: 'failed-call', verb: 'write to', error: 'short' } as const;
const damage = { ...file, kind: 'damage', origin: 'power loss' } as const;

it.each<[string, CauseLink]>([
  ['before any fault', { kind: 'no-fault' }],
  ['after one or more faults', { kind: 'unlinked', faults: 3 }],
  [
    'at a node that was cut off (partition fault)',
    { kind: 'fault', relation: 'cut-off', atNs: 0, fault: { faultId: 0, name: 'partition' } },
  ],
  ['after a power loss dropped unsynced bytes of /data/log-*', { ...damage, form: 'truncated' }],
  [
    'after the write to /data/log-* was cut short by a full disk, and a power loss left zeros in place of unsynced bytes of /data/log-*',
    { ...damage, form: 'zeros', afterFailedCall: shortWrite },
  ],
  ['after a failed sync of /data/log-* lost its data', { ...damage, origin: 'failed sync' }],
  ['after the write to /data/log-* was cut short by a full disk', shortWrite],
])('a cause is described as "%s"', (clause, link) => {
  expect(describeCause({ violation: loss, link })).toBe(`lost write, ${clause}`);
});

it('a crash is described by its signature', () => {
  const violation = { ...seen, kind: 'crash', signature: 'a node crashed: bad record' } as const;
  expect(describeCause({ violation, link: { kind: 'no-fault' } })).toBe(
    'a node crashed: bad record, before any fault',
  );
});
