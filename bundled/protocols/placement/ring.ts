import type { NodeId } from '../../../core/cluster/node-id.ts';
import { type Hash, hashOf } from './hash.ts';

/**
 * A consistent hashing ring (Karger et al. 1997). Each node has many points on a circle, and a key
 * belongs to the node of the next point. A join or leave moves no keys between other nodes.
 */
export interface Ring {
  readonly nodes: readonly NodeId[];
  /** Sorted by position. */
  readonly points: readonly Point[];
  readonly hash: Hash;
}

interface Point {
  readonly at: number;
  readonly node: NodeId;
}

/**
 * With 256 points, a node's load deviates from the mean by about 1/16. Four times as many points
 * halve that.
 */
const defaultPoints = 256;

/** Creates a consistent hashing ring with `pointsEach` virtual nodes per node. */
export function createRing(
  nodes: readonly NodeId[],
  { pointsEach = defaultPoints, hash = hashOf }: { pointsEach?: number; hash?: Hash } = {},
): Ring {
  if (nodes.length === 0 || pointsEach < 1) {
    throw new Error(`expected nodes with points on a ring, got ${nodes.length} with ${pointsEach}`);
  }
  const points = nodes.flatMap((node) =>
    Array.from({ length: pointsEach }, (_, number) => ({ at: hash(`${node}#${number}`), node })),
  );
  // Break ties by name, so that the join order does not matter.
  points.sort((one, other) => one.at - other.at || (one.node < other.node ? -1 : 1));
  return { nodes, points, hash };
}

/**
 * Yields each node once, in ring order from the key's owner. The first nodes are the key's
 * replicas.
 */
export function* preferenceList({ nodes, points, hash }: Ring, key: string): Generator<NodeId> {
  const first = lowerBound(points, hash(key));
  const seen = new Set<NodeId>();
  for (let step = 0; seen.size < nodes.length; step++) {
    // Wrap around after the last point.
    const node = points[(first + step) % points.length]?.node;
    if (node === undefined || seen.has(node)) continue;
    seen.add(node);
    yield node;
  }
}

/**
 * Returns the index of the first point at or after a position, or `points.length` if there is none.
 */
function lowerBound(points: readonly Point[], position: number): number {
  let low = 0;
  let high = points.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((points[middle]?.at ?? Infinity) < position) low = middle + 1;
    else high = middle;
  }
  return low;
}
