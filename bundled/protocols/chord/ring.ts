import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { Point } from '../dht/overlay.ts';
import { hashOf } from '../placement/hash.ts';

/** Size of the identifier circle. Points wrap around to 0. */
const size = 2 ** 53;

/** Hashes a node ID to its position on the ring. */
export function pointOf(node: NodeId): Point {
  return hashOf(node);
}

/** Returns the position `distance` clockwise from `from`. */
export function pointAfter(from: Point, distance: number): Point {
  // The plain sum could exceed the safe integer range.
  return distance < size - from ? from + distance : distance - (size - from);
}

/** Returns the clockwise distance between two points. */
export function clockwise(from: Point, to: Point): number {
  return to >= from ? to - from : to - from + size;
}

/**
 * Whether `node` is in the open interval (from, to). If `from` equals `to`, the interval contains
 * all other nodes.
 */
export function isBetween(from: NodeId, node: NodeId, to: NodeId): boolean {
  const offset = clockwise(pointOf(from), pointOf(node));
  return offset > 0 && (from === to || offset < clockwise(pointOf(from), pointOf(to)));
}

/** Whether `point` is in the interval (from, to], which `to` owns. */
export function isUpTo(from: NodeId, point: Point, to: NodeId): boolean {
  const offset = clockwise(pointOf(from), point);
  return from === to || (offset > 0 && offset <= clockwise(pointOf(from), pointOf(to)));
}

/**
 * Sorts nodes into ring order. The result is cached, because all nodes of an in-memory cluster pass
 * the same array.
 */
export function sortByRingOrder(nodes: readonly NodeId[]): readonly NodeId[] {
  let circle = circles.get(nodes);
  if (circle === undefined) {
    circle = nodes
      .map((node) => ({ node, point: pointOf(node) }))
      .sort((one, other) => one.point - other.point)
      .map(({ node }) => node);
    circles.set(nodes, circle);
  }
  return circle;
}

const circles = new WeakMap<readonly NodeId[], readonly NodeId[]>();
