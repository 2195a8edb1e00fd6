import type { FaultCluster } from '../core/faults/fault-cluster.ts';
import type { JsonObject } from '../core/json.ts';
import type { Fault, FaultTime } from '../core/faults/nemesis.ts';
import type { Tally } from '../core/cluster/real-node.ts';
import { hasStoredData, requireStorage } from './storage.ts';
import { tallyEvidence } from './tally.ts';

/** How much to damage: `bits` to flip or `bytes` to cut off. The simulator has no `seed` and no `file`. */
export type DamageData = Readonly<{
  bits?: number;
  bytes?: number;
  seed?: number;
  file?: string | null;
}>;

/** Kills real nodes and corrupts one file on each. */
export async function damageFiles(
  { targets, variant, data }: Fault<DamageData>,
  cluster: FaultCluster,
): Promise<JsonObject> {
  const damage = {
    kind: variant === 'truncate' ? 'truncate' : 'flip',
    amount: data.bits ?? data.bytes ?? 0,
    seed: data.seed ?? 0,
    ...(typeof data.file === 'string' ? { file: data.file } : {}),
  } as const;
  const files: Record<string, string> = {};
  const hasData = await hasStoredData(cluster, targets);
  let damagedBytes = 0;
  for (const node of requireStorage(cluster, targets)) {
    await node.kill();
    const { file, bytes } = await node.storage.damage(damage);
    files[node.id] = file;
    damagedBytes += bytes;
  }
  return { files, hasData, ...tallyEvidence(cluster, { damagedBytes }) };
}

/**
 * Starts the target nodes on their corrupted files, and counts those that do not become ready.
 * Refusing to start is correct behavior.
 */
export async function startOnDamage(
  { targets }: Fault,
  cluster: FaultCluster,
  { waitUntilReady }: FaultTime,
): Promise<Tally> {
  const refusals = requireStorage(cluster, targets).map(async (node) => {
    await node.start().catch(() => undefined);
    return !(await waitUntilReady(node));
  });
  return { refusedStarts: (await Promise.all(refusals)).filter(Boolean).length };
}

/**
 * Restores the corrupted file of each target node that is not running and starts the node, so that
 * later faults find a complete cluster. Returns the repaired nodes.
 */
export async function repairFiles({ targets }: Fault, cluster: FaultCluster): Promise<JsonObject> {
  const repaired: string[] = [];
  for (const node of requireStorage(cluster, targets)) {
    if (await node.isRunning()) continue;
    if (await node.storage.repair()) repaired.push(node.id);
    // The node may stay down if the file could not be restored.
    await node.start().catch(() => undefined);
  }
  return { repaired };
}
