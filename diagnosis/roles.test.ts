import { expect, it } from 'vitest';
import type { NodeStatus } from '../core/system/system.ts';
import { findRolesAt, isSoleLeader, listRoleChanges, readLeads } from './roles.ts';

type Status = Omit<NodeStatus, 'id'> | null;

function listChanges(...statuses: readonly Status[]) {
  const samples = statuses.map((status, timeNs) => ({
    timeNs,
    statuses: { n1: status && { id: 'n1', ...status } },
  }));
  return listRoleChanges(undefined, samples);
}

const shards = { a: { role: 'leader', term: 1 }, b: { role: 'follower', term: 1 } } as const;

it.each<[string, string | undefined, Status]>([
  ['leader in term 2', 'cluster', { role: 'leader', term: 2 }],
  ['leader', 'cluster', { role: 'leader', term: 0 }],
  ['follower of n2 in term 2', undefined, { role: 'follower', term: 2, leader: 'n2' }],
  ['follower of no known leader', undefined, { role: 'follower', term: 0 }],
  ['candidate in term 2', undefined, { role: 'candidate', term: 2 }],
  ['not settled', undefined, { role: 'candidate', term: 0 }],
  ['bystander in term 2', undefined, { role: 'other', term: 2 }],
  ['not serving', undefined, { role: 'other', term: 0 }],
  ['serving', undefined, { role: 'equal', term: 0, shards }],
  ['leader of group a', 'groups', { role: 'leader', term: 1, shards }],
  ['leader of group a', 'groups', { role: 'follower', term: 1, shards }],
  ['follower', undefined, { role: 'follower', term: 1, shards: { b: shards.b } }],
  ['not answering status requests', undefined, null],
])('the role "%s" leads %s, in a status and in its text', (role, leads, status) => {
  const [change] = listChanges(status);
  expect(change).toMatchObject({ role, leads });
  expect([readLeads(role), isSoleLeader(change!)]).toEqual([leads, leads === 'cluster']);
});

it('a role lasts from its first sample until the next one that differs', () => {
  const leader = { role: 'leader', term: 2 } as const;
  const changes = listChanges(leader, leader, null);
  expect(changes.map(({ timeNs, endNs }) => [timeNs, endNs])).toEqual([
    [0, 2],
    [2, null],
  ]);
  expect([1, 2].map((timeNs) => findRolesAt(changes, timeNs).get('n1'))).toEqual(changes);
});
