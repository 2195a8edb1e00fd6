import { expect, it } from 'vitest';
import { nodeIds } from '../../core/cluster/node-id.ts';
import { rngOf } from '../../core/math/rng.ts';
import { type HitKind, chooseStyle, drawHandover } from './choices.ts';
import { chooseHandovers } from './fault.ts';

const seeds = Array.from({ length: 200 }, (_, seed) => seed);
const kinds: readonly HitKind[] = ['kill', 'power', 'hung-disk', 'pause', 'disk', 'thread'];

function drawMany(kind: HitKind, size: number) {
  const nodes = nodeIds(size);
  const cutSize = Math.floor((size - 1) / 2);
  const sides = { quorum: nodes.slice(0, -cutSize), outside: nodes.slice(-cutSize) };
  const options = { ...sides, leader: 'n1', cutSize, electionMs: 100 };
  return seeds.map((seed) => drawHandover(kind, options, rngOf(seed)));
}

it.each([3, 4, 5])(
  'among %d nodes, a handover connects a majority that has a node of the last one',
  (size) => {
    for (const { leaving, staying, joining, hit, moment } of kinds.flatMap((kind) =>
      drawMany(kind, size),
    )) {
      expect([...leaving, ...staying, ...joining].sort()).toEqual(nodeIds(size));
      expect(staying).toHaveLength(size === 4 ? 2 : 1);
      expect(2 * (staying.length + joining.length)).toBeGreaterThan(size);
      const atCut = hit.action === 'pause' ? leaving[0] : staying[0];
      expect(moment === undefined ? [atCut] : [staying[0], joining[0]]).toContain(hit.node);
    }
  },
);

it.each(kinds)('a hit of the kind %s waits for an election only if it is a plain crash', (kind) => {
  const late = drawMany(kind, 3).filter(({ moment }) => moment !== undefined);
  const targets = new Set(late.map(({ hit, moment }) => `${hit.node} ${moment?.event}`));
  // The pivot or the node that joins, at one of three events.
  expect(targets.size).toBe(kind === 'kill' || kind === 'power' ? 6 : 0);
  expect(late.length).toBeLessThan(seeds.length / 2);
  for (const { leaving } of late) expect(leaving).toEqual(['n1']);
});

it('the leader usually leaves, but is often the node whose disk hangs', () => {
  const countStays = (kind: HitKind) =>
    drawMany(kind, 5).filter(({ staying }) => staying[0] === 'n1').length / seeds.length;
  expect(countStays('kill')).toBeGreaterThan(0);
  expect(countStays('kill')).toBeLessThan(0.2);
  expect(countStays('hung-disk')).toBeGreaterThan(0.3);
});

it.each([
  [true, kinds],
  [false, ['pause', 'disk', 'thread']],
])('if a majority may be restarted is %s, the hits are %j', (mayCrash, expected) => {
  const styles = seeds.map((seed) => chooseStyle(rngOf(seed), mayCrash));
  expect(new Set(styles.flatMap(({ hits }) => hits))).toEqual(new Set(expected));
  expect(styles.every(({ hits }) => hits.length > 0)).toBe(true);
});

it.each([
  ['five nodes', { nodes: nodeIds(5), maxAfflicted: 2 }, 2],
  ['five nodes with shards', { nodes: nodeIds(5), maxAfflicted: 1 }, 1],
  ['two nodes', { nodes: nodeIds(2), maxAfflicted: 1 }, undefined],
  ['stateless replicas', { nodes: nodeIds(3), maxAfflicted: 1, isQuorum: false }, undefined],
])('of %s, a handover cuts off only what they can spare', (_, scope, cutSize) => {
  const context = { ...scope, leader: undefined, afflicted: new Set<string>(), rng: rngOf(1) };
  expect(chooseHandovers(context)?.data.cutSize).toBe(cutSize);
});
