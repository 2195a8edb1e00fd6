// The power supplies and disks that only the simulator has.
import {
  type DiskControl,
  type PowerControl,
  hasDiskControl,
  hasPowerControl,
} from '../core/cluster.ts';
import type { FaultCluster, FaultNode } from '../core/fault-cluster.ts';
import type { NodeId } from '../core/node-id.ts';
import { getNode } from './targets.ts';

export function hasSimulatedPower({ nodes }: FaultCluster): boolean {
  return nodes.every(hasPowerControl);
}

/** Returns the target nodes. Throws if one of them does not support power loss. */
export function requirePowerControl(
  cluster: FaultCluster,
  targets: readonly NodeId[],
): (FaultNode & PowerControl)[] {
  return targets.map((id) => {
    const node = getNode(cluster, id);
    if (!hasPowerControl(node)) throw new Error(`expected ${id} to support power loss`);
    return node;
  });
}

/**
 * Returns the targets (default: all nodes), or null if one of them does not support disk faults.
 */
export function nodesWithDisks(
  { nodes }: FaultCluster,
  targets?: readonly NodeId[],
): (FaultNode & DiskControl)[] | null {
  const chosen = nodes.filter(({ id }) => targets?.includes(id) ?? true);
  const found = chosen.filter(hasDiskControl);
  return found.length === chosen.length ? found : null;
}

/** Returns the target nodes. Throws if one of them has no simulated disk. */
export function requireDiskControl(
  cluster: FaultCluster,
  targets: readonly NodeId[],
): (FaultNode & DiskControl)[] {
  return targets.map((id) => {
    const node = getNode(cluster, id);
    if (!hasDiskControl(node))
      throw new Error(`expected ${id} to have a disk that supports fault injection`);
    return node;
  });
}
