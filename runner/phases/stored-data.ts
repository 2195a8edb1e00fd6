import type { Cluster } from '../../core/cluster/cluster.ts';
import { hasDataDirectory } from '../../core/cluster/real-node.ts';

/** Whether any node has written to its data directory. */
export async function storesData(cluster: Cluster): Promise<boolean> {
  for (const node of cluster.nodes.filter(hasDataDirectory)) {
    if (await node.storesData()) return true;
  }
  return false;
}
