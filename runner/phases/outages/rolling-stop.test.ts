import { expect, it } from 'vitest';
import { hasChangedLeaderSince } from './rolling-stop.ts';

it.each([
  ['n1 n2 n3 n3 n3', false],
  ['n1 n2 n1 - n1', false],
  ['n1 n1 n1 n2 n2', true],
  ['n1 n1 - - n2', true],
])('the leaders %s show a failover after a fault at the fourth sample: %s', (leaders, expected) => {
  const samples = leaders.split(' ').map((id, timeNs) => ({
    timeNs,
    statuses: id === '-' ? {} : { [id]: { id, role: 'leader', term: 0 } as const },
  }));
  expect(hasChangedLeaderSince(3, samples)).toBe(expected);
});
