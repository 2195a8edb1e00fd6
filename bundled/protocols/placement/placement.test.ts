import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { NodeId } from '../../../core/cluster/node-id.ts';
import { findNodeWithCapacity } from './bounded-load.ts';
import { type Hash, hashOf } from './hash.ts';
import { jumpHash } from './jump.ts';
import { rendezvousOrder } from './rendezvous.ts';
import { preferenceList, createRing } from './ring.ts';

const keys = Array.from({ length: 20_000 }, (_, number) => `key ${number}`);
const names = (count: number): NodeId[] =>
  Array.from({ length: count }, (_, number) => `n${number + 1}`);

/** Returns a key's replicas among the nodes, owner first. */
type Placement = (nodes: readonly NodeId[]) => (key: string, copies: number) => readonly NodeId[];

const placements: readonly (readonly [string, Placement])[] = [
  [
    'a ring',
    (nodes) => {
      const ring = createRing(nodes);
      return (key, copies) => [...preferenceList(ring, key)].slice(0, copies);
    },
  ],
  ['rendezvous', (nodes) => (key, copies) => rendezvousOrder(nodes, key).slice(0, copies)],
  ['jump', (nodes) => (key) => [nodes[jumpHash(BigInt(hashOf(key)), nodes.length)]!]],
];

/** The highest load among ten nodes, relative to the mean. */
function fullest(ownerOf: (key: string) => NodeId): number {
  const loads = new Map<NodeId, number>();
  for (const key of keys) loads.set(ownerOf(key), (loads.get(ownerOf(key)) ?? 0) + 1);
  return Math.max(...loads.values()) / (keys.length / 10);
}

describe.each(placements)('%s', (name, placement) => {
  it('distributes keys evenly', () => {
    const ownersOf = placement(names(10));
    // Five standard deviations of the nodes' arc lengths, or of 20,000 samples.
    const most = name === 'a ring' ? 1 + 5 / Math.sqrt(256) : 1 + 5 * Math.sqrt(10 / keys.length);
    expect(fullest((key) => ownersOf(key, 1)[0]!)).toBeLessThan(most);
  });

  it('moves keys only to a joining node, and about its fair fraction', () => {
    const some = keys.slice(0, 2000);
    for (let count = 1; count <= 12; count++) {
      const nodes = names(count + 1);
      const before = placement(nodes.slice(0, -1));
      const after = placement(nodes);
      const moved = some.filter((key) => before(key, 1)[0] !== after(key, 1)[0]);
      for (const key of moved) expect(after(key, 1)).toEqual([nodes.at(-1)]);
      const share = (moved.length / some.length) * (count + 1);
      expect(share).toBeGreaterThan(0.5);
      expect(share).toBeLessThan(1.5);
    }
  });
});

describe.each(placements.slice(0, 2))('%s', (_, placement) => {
  it('places replicas on distinct nodes, regardless of join order', async () => {
    const order = fc.shuffledSubarray(names(6), { minLength: 1 });
    await fc.assert(
      fc.property(order, fc.string(), fc.integer({ min: 1, max: 6 }), (nodes, key, copies) => {
        const owners = placement(nodes)(key, copies);
        expect(new Set(owners).size).toBe(Math.min(copies, nodes.length));
        expect(placement([...nodes].sort())(key, copies)).toEqual(owners);
      }),
    );
  });

  it('moves only the replicas of a node that leaves', async () => {
    const nodes = names(6);
    const before = placement(nodes);
    await fc.assert(
      fc.property(fc.constantFrom(...nodes), fc.string(), (gone, key) => {
        const after = placement(nodes.filter((node) => node !== gone));
        const left = before(key, 6).filter((node) => node !== gone);
        expect(after(key, 5)).toEqual(left);
      }),
    );
  });
});

describe('a ring', () => {
  it('matches a linear scan of all points, even when points collide', async () => {
    const size = 64;
    const coarse: Hash = (text) => hashOf(text) % size;
    await fc.assert(
      fc.property(fc.shuffledSubarray(names(8), { minLength: 1 }), fc.string(), (nodes, key) => {
        const pointsEach = 5;
        const distance = (node: NodeId): number =>
          Math.min(
            ...Array.from(
              { length: pointsEach },
              (_, number) => (coarse(`${node}#${number}`) - coarse(key) + size) % size,
            ),
          );
        const slow = [...nodes].sort().sort((one, other) => distance(one) - distance(other));
        const ring = createRing(nodes, { pointsEach, hash: coarse });
        expect([...preferenceList(ring, key)]).toEqual(slow);
      }),
    );
  });
});

describe('a ring with bounded loads', () => {
  it('keeps every node within its bound, and prefers the owner while it has capacity', async () => {
    const factors = fc.double({ min: 1, max: 3, noNaN: true });
    await fc.assert(
      fc.property(fc.integer({ min: 1, max: 12 }), factors, (count, factor) => {
        const ring = createRing(names(count), { pointsEach: 8 });
        const loads = new Map<NodeId, number>();
        for (const [at, key] of keys.slice(0, 200).entries()) {
          const most = Math.ceil((factor * (at + 1)) / count);
          const [owner] = preferenceList(ring, key);
          const node = findNodeWithCapacity(ring, key, { loads, factor });
          if ((loads.get(owner!) ?? 0) < most) expect(node).toBe(owner);
          loads.set(node, (loads.get(node) ?? 0) + 1);
          expect(loads.get(node)).toBeLessThanOrEqual(most);
        }
      }),
    );
  });
});

describe('jump', () => {
  it.each([
    [1n, 1, 0],
    [42n, 57, 43],
    [256n, 1024, 520],
    [3_735_883_980n, 1, 0],
    [3_735_883_980n, 666, 361],
    [16_045_690_984_833_335_023n, 255, 237],
  ])('maps %s with %i buckets as other implementations do', (key, buckets, bucket) => {
    expect(jumpHash(key, buckets)).toBe(bucket);
  });
});
