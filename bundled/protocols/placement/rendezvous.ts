import type { NodeId } from '../../../core/cluster/node-id.ts';
import { hashOf } from './hash.ts';

/**
 * Rendezvous hashing (Thaler and Ravishankar 1996): sorts the nodes by a hash of node and key. The
 * first node owns the key, and the next ones are its replicas. It is stateless and balanced, but a
 * lookup takes linear time.
 */
export function rendezvousOrder(nodes: readonly NodeId[], key: string): readonly NodeId[] {
  return nodes
    .map((node) => ({ node, weight: hashOf(`${node}#${key}`) }))
    .sort((one, other) => other.weight - one.weight || (one.node < other.node ? -1 : 1))
    .map(({ node }) => node);
}
