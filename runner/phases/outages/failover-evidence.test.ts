import { expect, it } from 'vitest';
import { assessLeaderChanges } from './failover-evidence.ts';

// Each sample is LEADER[:TERM], or a dash if no node leads.
function parseSamples(leaders: string) {
  return leaders.split(' ').map((text, timeNs) => {
    const [id = '', term = 0] = text.split(':');
    const status = { id, role: 'leader', term: Number(term) } as const;
    return { timeNs, statuses: id === '-' ? {} : { [id]: status } };
  });
}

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
  expect(assessLeaderChanges(3, parseSamples(leaders))).toBe(expected);
});

it.each([
  ['n1 n1 n1 n1 n1', 'shown'],
  ['n1 n2 n3 n3 n3', 'none'],
])('after a measured failover, assesses the leaders %s as %s', (leaders, expected) => {
  expect(assessLeaderChanges(3, parseSamples(leaders), true)).toBe(expected);
});
