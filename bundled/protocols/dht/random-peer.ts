import type { NodeId } from '../../../core/cluster/node-id.ts';
import { hashOf } from '../placement/hash.ts';
import type { OverlayOptions } from './overlay.ts';

/**
 * Picks a pseudo-random other node as a bootstrap contact. The same seed and `draw` always give the
 * same node.
 */
export function pickRandomPeer(
  { nodes, self, seed }: Pick<OverlayOptions, 'nodes' | 'self' | 'seed'>,
  draw: number,
): NodeId {
  const place = hashOf(`${seed} ${draw}`) % Math.max(1, nodes.length - 1);
  const own = nodes.indexOf(self);
  return nodes[place < own ? place : place + 1] ?? self;
}
