import { expect, it } from 'vitest';
import { chooseStops, leadsOneLog } from './rolling-stop.ts';

/** Counts how many of 200 seeds choose each list of nodes. */
function countStops(leaders: string[], damaged?: string): Record<string, number> {
  const nodes = ['n1', 'n2', 'n3'].map((id) => ({ id, hasMetStorageFault: id === damaged }));
  const counts: Record<string, number> = {};
  for (let seed = 1; seed <= 200; seed++) {
    const ids = chooseStops(nodes, leaders, seed).map(({ id }) => id);
    counts[ids.join()] = (counts[ids.join()] ?? 0) + 1;
  }
  return counts;
}

it('stops only the leader in most seeds, and every node in the others, with the leader last', () => {
  const counts = countStops(['n2']);
  expect(Object.keys(counts).sort()).toEqual(['n1,n3,n2', 'n2']);
  expect(counts['n1,n3,n2']).toBeGreaterThan(30);
  expect(counts['n1,n3,n2']).toBeLessThan(70);
});

it('stops every node after a storage fault', () => {
  expect(countStops(['n2'], 'n3')).toEqual({ 'n1,n3,n2': 200 });
});

it('stops each node in some seeds if none leads', () => {
  expect(Object.keys(countStops([])).sort()).toEqual(['n1', 'n1,n2,n3', 'n2', 'n3']);
});

it.each<[string, object, string | undefined, boolean]>([
  ['its leader is stopped later', {}, 'n1', true],
  ['this is the last stop', {}, undefined, false],
  ['another node has taken over', {}, 'n2', false],
  ['a node reports no applied index', { appliedIndex: undefined }, 'n1', false],
  ['a node has lost its leader', { role: 'candidate', leader: undefined }, 'n1', false],
])('whether a few keys suffice if %s', (_, changed, laterStop, isEnough) => {
  const common = { term: 2, leader: 'n1', appliedIndex: 7 };
  const statuses = {
    n1: { ...common, id: 'n1', role: 'leader' },
    n2: { ...common, id: 'n2', role: 'follower', ...changed },
    n3: null,
  } as const;
  expect(leadsOneLog({ timeNs: 0, statuses }, laterStop)).toBe(isEnough);
});
