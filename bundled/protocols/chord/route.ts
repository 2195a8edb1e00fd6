import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { Point } from '../dht/overlay.ts';
import type { FindResponse } from './messages.ts';
import { clockwise, isUpTo, pointOf } from './ring.ts';
import type { ChordState } from './state.ts';

/** Number of next hops to return, because the closest may be dead. */
const maxNextHops = 3;

/**
 * Routes towards a point from local state. Returns the owner and its successors, or nodes closer to
 * the point.
 */
export function routeTo(state: ChordState, point: Point): Pick<FindResponse, 'isLast' | 'nodes'> {
  const { self, predecessor, successors, maxSuccessors } = state;
  const [next] = successors;
  if (next === undefined) return { isLast: true, nodes: [self] };
  if (predecessor !== null && isUpTo(predecessor, point, self)) {
    return { isLast: true, nodes: [self, ...successors].slice(0, maxSuccessors) };
  }
  if (isUpTo(self, point, next)) {
    // A list that is not full wraps around the whole ring. Include this node, so that every
    // responder returns the same set.
    const isWhole = successors.length < maxSuccessors;
    return { isLast: true, nodes: isWhole ? [...successors, self] : successors };
  }
  return { isLast: false, nodes: closestPrecedingNodes(state, point) };
}

/**
 * Merges this node and its predecessor into a lookup result, keeping its length and the nodes
 * closest after `point`. The responder may not know of them yet.
 */
export function mergeLocalNodes(
  { place, self, predecessor }: ChordState,
  point: Point,
  named: readonly NodeId[],
): readonly NodeId[] {
  if (place !== 'in') return named;
  const distanceTo = (node: NodeId): number => clockwise(point, pointOf(node));
  return [...new Set([...named, self, predecessor ?? self])]
    .sort((one, other) => distanceTo(one) - distanceTo(other))
    .slice(0, named.length);
}

/**
 * Returns the closest known nodes that precede the point (`closest_preceding_node` in Stoica et al.
 * 2001).
 */
function closestPrecedingNodes({ self, successors, fingers }: ChordState, point: Point): NodeId[] {
  const own = pointOf(self);
  const whole = clockwise(own, point);
  const nodes: NodeId[] = [];
  const distances: number[] = [];
  const consider = (node: NodeId | null): void => {
    if (node === null || node === self || nodes.includes(node)) return;
    const distance = clockwise(own, pointOf(node));
    if (distance >= whole || (nodes.length === maxNextHops && distance < (distances.at(-1) ?? 0)))
      return;
    const place = distances.findIndex((each) => each < distance);
    const at = place < 0 ? distances.length : place;
    nodes.splice(at, 0, node);
    distances.splice(at, 0, distance);
    nodes.length = distances.length = Math.min(maxNextHops, distances.length);
  };
  // Adjacent fingers are often the same node.
  let last: NodeId | null = null;
  for (const finger of fingers) {
    if (finger !== last) consider(finger);
    last = finger;
  }
  for (const node of successors) consider(node);
  return nodes;
}

/** Removes an unresponsive node from the finger table. */
export function forgetFinger({ fingers }: ChordState, node: NodeId): void {
  for (const [power, finger] of fingers.entries()) if (finger === node) fingers[power] = null;
}
