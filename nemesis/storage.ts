import type { FaultCluster } from '../core/faults/fault-cluster.ts';
import type { JsonObject } from '../core/json.ts';
import type { NodeId } from '../core/cluster/node-id.ts';
import { settleAll } from '../core/concurrent/settle-all.ts';
import { countRunning, tallyEvidence } from './tally.ts';
import { type NodeWith, allNodesHave, requireNode } from './targets.ts';

export const diskPrerequisites =
  'a bundled algorithm, or loop devices (in `local`, these require root on Linux)';

/** Returns the target nodes. Throws if dtest cannot modify the files of one of them. */
export function requireStorage(
  cluster: FaultCluster,
  targets: readonly NodeId[],
): NodeWith<'storage'>[] {
  return targets.map((id) => requireNode(cluster, id, 'storage'));
}

/** Returns why a real cluster does not support power loss and disk faults, or null if it does. */
export function explainNoDiskFaults(cluster: FaultCluster): string | null {
  if (!allNodesHave(cluster, 'storage')) return `the ${cluster.world} world cannot access disks`;
  return cluster.nodes.flatMap(({ storage }) => storage?.unsupportedReason ?? [])[0] ?? null;
}

/** Whether any target has data in its data directory. Otherwise a disk fault has no effect. */
export async function hasStoredData(
  cluster: FaultCluster,
  targets: readonly NodeId[],
): Promise<boolean> {
  const nodes = requireStorage(cluster, targets);
  return (await Promise.all(nodes.map(({ storage }) => storage.holdsData()))).includes(true);
}

/** Cuts the power of real nodes simultaneously. */
export async function cutRealPower(
  targets: readonly NodeId[],
  cluster: FaultCluster,
  tearSeed: number | null,
): Promise<JsonObject> {
  const nodes = requireStorage(cluster, targets);
  const hasData = await hasStoredData(cluster, targets);
  const killedNodes = await countRunning(nodes);
  const cuts = nodes.map(({ storage }) => storage.cutPower(tearSeed));
  // Wait for all cuts even if one fails, so that no node starts while its volume is still being
  // mounted.
  const tallies = await settleAll(cuts);
  return { dark: targets, hasData, ...tallyEvidence(cluster, { killedNodes }, ...tallies) };
}
