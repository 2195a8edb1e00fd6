import type { NodeId } from '../../../core/cluster/node-id.ts';
import { type Ring, preferenceList } from './ring.ts';

export interface LoadBound {
  readonly loads: ReadonlyMap<NodeId, number>;
  readonly factor: number;
  /** The final total load, if known. Fewer keys then overflow to another node. */
  readonly total?: number;
}

/**
 * Returns the first node on the ring, from the key's owner, whose load is below `factor` times the
 * mean (Mirrokni, Thorup and Zadimoghaddam, "Consistent Hashing with Bounded Loads").
 */
export function findNodeWithCapacity(
  ring: Ring,
  key: string,
  { loads, factor, total }: LoadBound,
): NodeId {
  if (!(factor >= 1)) throw new Error(`expected a factor of at least 1, got ${factor}`);
  const loadOf = (node: NodeId): number => loads.get(node) ?? 0;
  const all = total ?? ring.nodes.reduce((sum, node) => sum + loadOf(node), 1);
  const capacity = Math.ceil((factor * all) / ring.nodes.length);
  for (const node of preferenceList(ring, key)) if (loadOf(node) < capacity) return node;
  throw new Error('expected a node below the mean load, found none');
}
