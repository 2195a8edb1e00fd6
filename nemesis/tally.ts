import type { FaultCluster, FaultNode } from '../core/faults/fault-cluster.ts';
import { worldTraits } from '../core/cluster/world-traits.ts';
import type { JsonObject } from '../core/json.ts';
import { type Tally, sumTallies } from '../core/cluster/real-node.ts';

/**
 * Whether the nodes are real processes started by dtest, so that the effects of a fault can be
 * counted.
 */
export function isReal({ world }: FaultCluster): boolean {
  const { hasRealProcesses, startsNodes } = worldTraits[world];
  return hasRealProcesses && startsNodes;
}

/**
 * Sums the counters of a fault's effects into `{ tally }`, from which dtest decides whether the
 * fault was effective. Returns an empty object unless the nodes are real processes.
 */
export function tallyEvidence(cluster: FaultCluster, ...all: readonly Tally[]): JsonObject {
  return isReal(cluster) ? { tally: sumTallies(all) } : {};
}

export async function countRunning(nodes: readonly FaultNode[]): Promise<number> {
  return (await Promise.all(nodes.map((node) => node.isRunning()))).filter(Boolean).length;
}
