import type { NodeId } from '../../../core/cluster/node-id.ts';
import { findNodeWithCapacity } from './bounded-load.ts';
import { hashOf } from './hash.ts';
import { jumpHash } from './jump.ts';
import { rendezvousOrder } from './rendezvous.ts';
import { preferenceList, createRing } from './ring.ts';

export interface Candidates {
  /** All nodes, in the same order everywhere. */
  readonly nodes: readonly NodeId[];
  /** The nodes that own keys. At least one. */
  readonly members: readonly NodeId[];
  /** Virtual nodes per member, for ring-based methods. */
  readonly points: number;
}

/** Returns the owner of each key, in key order. */
export type Method = (keys: readonly string[], among: Candidates) => (NodeId | undefined)[];

/** The maximum ratio of a member's load to the mean, with bounded loads. */
export const loadFactor = 1.1;

/** The consistent hashing algorithms, with a common signature. */
export const methods = {
  ring(keys, { members, points }) {
    const ring = createRing(members, { pointsEach: points });
    return keys.map((key) => {
      const [owner] = preferenceList(ring, key);
      return owner;
    });
  },
  rendezvous: (keys, { members }) => keys.map((key) => rendezvousOrder(members, key)[0]),
  // Only the last bucket can be removed, so every node keeps its bucket and keys that land on a
  // non-member are rehashed.
  jump: (keys, { nodes, members }) =>
    keys.map((key) => {
      for (let attempt = 0; ; attempt++) {
        const node = nodes[jumpHash(BigInt(hashOf(`${key}#${attempt}`)), nodes.length)];
        if (node !== undefined && members.includes(node)) return node;
      }
    }),
  bounded(keys, { members, points }) {
    const ring = createRing(members, { pointsEach: points });
    const loads = new Map<NodeId, number>();
    return keys.map((key) => {
      const owner = findNodeWithCapacity(ring, key, {
        loads,
        factor: loadFactor,
        total: keys.length,
      });
      loads.set(owner, (loads.get(owner) ?? 0) + 1);
      return owner;
    });
  },
} as const satisfies Readonly<Record<string, Method>>;
