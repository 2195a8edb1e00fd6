import type { DiskFault } from '../core/cluster/cluster.ts';
import type { FaultCluster } from '../core/faults/fault-cluster.ts';
import type { JsonObject } from '../core/json.ts';
import type { Nemesis } from '../core/faults/nemesis.ts';
import type { NodeId } from '../core/cluster/node-id.ts';
import { sumTallies } from '../core/cluster/real-node.ts';
import { chooseAmount } from './intensity.ts';
import { requireDiskControl, hasSimulatedDisks } from './simulated-machines.ts';
import {
  hasStoredData,
  diskPrerequisites,
  explainNoDiskFaults,
  requireStorage,
} from './storage.ts';
import { countRunning, isReal, tallyEvidence } from './tally.ts';
import { type FaultParameters, chooseOne, startNodes } from './targets.ts';

const healthyDisk: DiskFault = { slowMs: 0, full: false, failingSyncs: 0 };

/** The rest of the fault must suffice for a common call, and for the program's response to its error. */
const shareOfWait = 0.6;
/**
 * Most kinds of storage calls occur only while a program starts, and each start reaches one of them. Without
 * repeats, a node that exits stays down until the fault is healed, which its peers must handle too.
 */
const repeatCounts = [0, 4, 4, 4];

type DiskData = Readonly<{ trouble: Readonly<DiskFault> }>;

/**
 * Temporarily makes a disk slow, full, read-only or unable to sync. A node that exits as a result
 * is restarted on heal.
 */
export const disk: Nemesis<DiskData> = {
  name: 'disk',
  summary: 'makes the disk of a node slow, full, read-only, or unable to sync',
  variants: ['slow', 'full', 'sync-error', 'read-only'],
  evidence: { endangers: 'until-healed', unrecordedRestarts: 'all' },
  selection: { isInAll: true },
  requires: {
    mechanisms: ['control-disks'],
    variantMechanisms: { 'read-only': 'make-read-only' },
    prerequisites: `${diskPrerequisites}; to slow down the loop device of a container, also root on the Docker host`,
    changes: 'disk',
  },
  effects: { mayCrashNodes: true, delayingVariants: ['slow'] },
  unsupportedReason: (cluster) =>
    hasSimulatedDisks(cluster) ? null : explainNoDiskFaults(cluster),
  async preflight(_cluster, variant, { tryMechanism }) {
    if (variant === 'slow') await tryMechanism('disk-throttle');
  },
  choose(variant, context) {
    const targets = chooseOne(context);
    if (targets === null) return null;
    const diskFault = faultsByVariant[variant]?.(chooseAmount(context, [50, 200, 1000]));
    if (diskFault === undefined) throw new Error(`expected a variant of disk, got ${variant}`);
    const { programFaultMs } = context;
    const aim = programFaultMs !== undefined &&
      diskFault.slowMs === 0 && {
        rareCallWaitMs: Math.round(shareOfWait * programFaultMs),
        ...(context.isScheduled !== true && {
          repeats: context.rng.pick(repeatCounts),
          mayKill: context.hasRestarts === true,
        }),
      };
    const data = { trouble: { ...diskFault, ...aim } };
    return { kind: 'disk', variant, targets, summary: describe({ variant, targets, data }), data };
  },
  describe,
  async inject({ targets, data }, cluster) {
    const diskFault = data.trouble;
    if (isReal(cluster)) {
      const hasData = await hasStoredData(cluster, targets);
      for (const { storage } of requireStorage(cluster, targets))
        await storage.setDiskFault(diskFault);
      return { ...data, hasData };
    }
    for (const node of requireDiskControl(cluster, targets)) {
      // Earlier calls are not this fault's effect.
      node.takeDiskTally?.();
      await node.setDiskFault(diskFault);
    }
    return data;
  },
  async heal({ targets }, cluster) {
    if (isReal(cluster)) return healReal(cluster, targets);
    const nodes = requireDiskControl(cluster, targets);
    const tally = sumTallies(nodes.flatMap((node) => node.takeDiskTally?.() ?? []));
    for (const node of nodes) {
      await node.setDiskFault(healthyDisk);
      await node.start();
    }
    return { healthy: targets, tally };
  },
};

const faultsByVariant: Readonly<Record<string, (slowMs: number) => DiskFault>> = {
  slow: (slowMs) => ({ ...healthyDisk, slowMs }),
  full: () => ({ ...healthyDisk, full: true }),
  'sync-error': () => ({ ...healthyDisk, failingSyncs: 1 }),
  'read-only': () => ({ ...healthyDisk, readOnly: true }),
};

async function healReal(cluster: FaultCluster, targets: readonly NodeId[]): Promise<JsonObject> {
  const nodes = requireStorage(cluster, targets);
  const endedNodes = nodes.length - (await countRunning(nodes));
  const tallies = await Promise.all(nodes.map(({ storage }) => storage.setDiskFault(healthyDisk)));
  await startNodes(cluster, targets);
  return { healthy: targets, ...tallyEvidence(cluster, { endedNodes }, ...tallies) };
}

function describe({ variant, targets }: FaultParameters<DiskData>): string {
  return `disk of ${targets.join(', ')}: ${variant}`;
}
