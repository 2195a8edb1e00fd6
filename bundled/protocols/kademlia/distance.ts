import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { Point } from '../dht/overlay.ts';
import { hashOf } from '../placement/hash.ts';

/** Number of bits in an identifier, and so the number of k-buckets. */
export const idBits = 53;

/** Hashes a node ID to its position in the XOR key space. */
export function pointOf(node: NodeId): Point {
  return hashOf(node);
}

/**
 * Returns the XOR distance (§2.1). It works in two halves, because JavaScript's `^` has only 32
 * bits.
 */
export function xorDistance(one: Point, other: Point): number {
  const high = (one / 2 ** 32) ^ (other / 2 ** 32);
  const low = (one ^ other) >>> 0;
  return high * 2 ** 32 + low;
}

/** Returns the index of the k-bucket for a distance: the position of its highest set bit. */
export function bucketIndex(distance: number): number {
  const high = Math.floor(distance / 2 ** 32);
  return high > 0 ? 63 - Math.clz32(high) : 31 - Math.clz32(distance);
}
