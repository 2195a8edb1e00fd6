// The power supplies and disks that only the simulator has.
import {
  type DiskControl,
  type PowerControl,
  hasDiskControl,
  hasPowerControl,
} from '../core/cluster/cluster.ts';
import type { FaultCluster, FaultNode } from '../core/faults/fault-cluster.ts';
import type { NodeId } from '../core/cluster/node-id.ts';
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

export function hasSimulatedDisks({ nodes }: FaultCluster): boolean {
  return nodes.every(hasDiskControl);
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
