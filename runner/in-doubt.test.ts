import { describe, expect, it } from 'vitest';
import type { StatusSample } from '../core/faults/nemesis.ts';
import type { NodeStatus } from '../core/system/system.ts';
import { countInDoubt } from './in-doubt.ts';

function seen(
  timeNs: number,
  counted: Readonly<Record<string, readonly number[] | null>>,
): StatusSample {
  const statuses: Record<string, NodeStatus | null> = {};
  for (const [id, counts] of Object.entries(counted)) {
    const [partsRecovered = 0, blockedMs = 0, longestBlockedMs = 0] = counts ?? [];
    const counters = { partsRecovered, blockedMs, longestBlockedMs };
    statuses[id] = counts && { id, role: 'follower', term: 1, counters };
  }
  return { timeNs, statuses };
}

describe('in-doubt transactions', () => {
  it('are summed over nodes and their incarnations', async () => {
    const statusSamples = [
      seen(0, { n1: [0], n2: [0] }),
      seen(1, { n1: [2, 900, 700], n2: [1, 100, 100] }),
      seen(2, { n1: null, n2: [1, 100, 100] }),
      seen(3, { n1: [0], n2: [1, 100, 100] }),
    ];
    const look = () => Promise.resolve(seen(4, { n1: [1, 50, 50], n2: [3, 500, 300] }));
    expect(await countInDoubt({ statusSamples, look })).toEqual({
      parts: 2 + 1 + 3,
      lockedMs: 900 + 50 + 500,
      longestMs: 700,
    });
  });

  it('are unknown if the nodes do not count them, and the nodes are then not polled', async () => {
    const status = { id: 'n1', role: 'leader', term: 1, counters: { elections: 1 } } as const;
    const statusSamples: StatusSample[] = [{ timeNs: 0, statuses: { n1: status } }];
    const look = () => Promise.reject(new Error('expected no question'));
    expect(await countInDoubt({ statusSamples, look })).toBeUndefined();
  });
});
