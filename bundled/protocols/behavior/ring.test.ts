import { expect, it } from 'vitest';
import type { Reply } from '../../../core/protocol/protocol.ts';
import { ringBehavior } from './ring.ts';

/** Returns the violation, if any, of a reply to a change of version 3 with `onDisk` stored. */
function replyWith(onDisk: number, reply: Reply = { kind: 'ok', value: null }) {
  const invariant = ringBehavior.find(({ name }) => name === 'durable memberships')!;
  const monitor = invariant.watch()({ self: 'n1', nodes: ['n1', 'n2'], settings: {} });
  const record = (version: number) => ({ kind: 'roster', roster: { version } });
  monitor.stored?.({ snapshot: [record(3)], records: [], replacesAll: true });
  monitor.requested?.(1, { op: 'members', nodes: ['n1'] });
  monitor.stored?.({ records: [record(onDisk)], replacesAll: false });
  return monitor.replied?.(1, reply);
}

it('a membership change may be acknowledged only after a newer version is stored', () => {
  expect(replyWith(4)).toBeNull();
  expect(replyWith(3)).toContain('still has version 3');
  expect(replyWith(3, { kind: 'refused', reason: 'impossible' })).toBeNull();
});
