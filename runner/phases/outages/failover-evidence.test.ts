import { expect, it } from 'vitest';
import { assessLeaderChanges } from './failover-evidence.ts';

// Each sample is LEADER[:TERM], or a dash if no node leads.
it.each([
  ['n1 n2 n3 n3 n3', 'none'],
  ['n1 n2 n1 - n1', 'none'],
  ['n1 n1 n1 n2 n2', 'shown'],
  ['n1 n1 - - n2', 'shown'],
  ['n1 n2 n3 n1 n2', 'none'],
  ['n1 n2 n2 - n2', 'none'],
  ['n1 n2 n2 - n3', 'unclear'],
  ['n1:1 n2:2 n2:2 n2:2 n1:3', 'shown'],
])('assesses the leaders %s, with a fault at the fourth sample, as %s', (leaders, expected) => {
  const samples = leaders.split(' ').map((text, timeNs) => {
    const [id = '', term = 0] = text.split(':');
    const status = { id, role: 'leader', term: Number(term) } as const;
    return { timeNs, statuses: id === '-' ? {} : { [id]: status } };
  });
  expect(assessLeaderChanges(3, samples)).toBe(expected);
});
