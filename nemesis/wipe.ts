import type { FaultCluster } from '../core/faults/fault-cluster.ts';
import type { JsonObject } from '../core/json.ts';
import { messageOf } from '../core/message-of.ts';
import type { Nemesis } from '../core/faults/nemesis.ts';
import { hasSimulatedDisks, requireDiskControl } from './simulated-machines.ts';
import { hasStoredData, requireStorage } from './storage.ts';
import { isReal, tallyEvidence } from './tally.ts';
import {
  type FaultParameters,
  type View,
  chooseNodes,
  formatNodes,
  nodeVariants,
  startNodes,
} from './targets.ts';

/**
 * Restarts a node under its old identity with an empty disk, so that it has lost all its votes and
 * acknowledged writes.
 */
export const wipe: Nemesis = {
  name: 'wipe',
  summary: 'kills nodes, erases their disks, and restarts them with the same identity',
  variants: nodeVariants,
  evidence: { endangers: 'stored', restartsWith: 'damaged' },
  requires: {
    needsPeers: true,
    mechanisms: ['damage-data'],
    changes: 'files',
  },
  effects: { mayCrashNodes: true, violatesAssumption: 'disks lose everything that was synced' },
  unsupportedReason: (cluster) =>
    !isReal(cluster) && !hasSimulatedDisks(cluster)
      ? `the ${cluster.world} world cannot wipe disks`
      : null,
  choose(variant, context) {
    const targets = chooseNodes(variant, context);
    if (targets === null) return null;
    const summary = describe({ variant, targets, data: {} }, context);
    return { kind: 'wipe', variant, targets, summary, data: {} };
  },
  describe,
  async inject({ targets }, cluster) {
    if (isReal(cluster)) return wipeReal(cluster, targets);
    for (const node of requireDiskControl(cluster, targets)) {
      await node.kill();
      await node.wipeDisk();
    }
    return { wiped: targets };
  },
  async heal({ targets }, cluster) {
    // A node that detects its data loss may correctly refuse to start.
    if (isReal(cluster))
      return startNodes(cluster, targets).catch((error: unknown) => ({
        refused: messageOf(error),
      }));
    for (const node of requireDiskControl(cluster, targets)) await node.start();
    return { running: targets };
  },
};

async function wipeReal(cluster: FaultCluster, targets: readonly string[]): Promise<JsonObject> {
  const hasData = await hasStoredData(cluster, targets);
  let wipedFiles = 0;
  for (const node of requireStorage(cluster, targets)) {
    await node.kill();
    wipedFiles += await node.storage.wipe();
  }
  return { wiped: targets, hasData, ...tallyEvidence(cluster, { wipedFiles }) };
}

function describe({ targets }: FaultParameters, { leader }: View): string {
  return `disk of ${formatNodes(targets, leader)} wiped`;
}
