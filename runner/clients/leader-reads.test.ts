import { expect, it } from 'vitest';
import type { Node } from '../../core/cluster/cluster.ts';
import type { ConnectOptions, System } from '../../core/system/system.ts';
import type { Clock } from '../../core/time/clock.ts';
import { withLeaderClaims } from './leader-reads.ts';

const leader = { role: 'leader', term: 1 };
const follower = { role: 'follower', term: 1 };

it.each([
  ['leads before and after', [leader, leader], true],
  ['steps down meanwhile', [leader, follower], false],
  ['is elected meanwhile', [follower, leader], false],
  ['is elected again meanwhile', [leader, { ...leader, term: 3 }], false],
  ['leads only some shards', [{ ...leader, shards: { a: leader, b: follower } }, leader], false],
])('a read of a node that %s is marked accordingly', async (_, claims, isMarked) => {
  const driver = {
    inspect: () => Promise.resolve(claims.shift()),
    connect: () => Promise.resolve({ invoke: () => Promise.resolve({ phase: 'ok', value: 1 }) }),
  };
  const system = withLeaderClaims({ driver } as unknown as System, { nowNs: () => 0 } as Clock);
  const client = await system.driver.connect({} as Node, {} as ConnectOptions);
  expect('isFromLeader' in (await client.invoke({ op: 'read', value: null }))).toBe(isMarked);
});
