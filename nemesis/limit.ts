import type { FaultCluster } from '../core/faults/fault-cluster.ts';
import type { Fault, Nemesis } from '../core/faults/nemesis.ts';
import { chooseAllowance } from './intensity.ts';
import { countRunning, tallyEvidence } from './tally.ts';
import {
  type FaultParameters,
  type View,
  allNodesHave,
  chooseOne,
  formatNodes,
  getNode,
  requireNode,
  startNodes,
} from './targets.ts';

type Resource = 'memory' | 'open-files';

type LimitData = Readonly<{ share: number }>;

/**
 * Limits memory or open files. The limit is relative to the node's current usage, because no fixed
 * limit suits all systems.
 */
export const limit: Nemesis<LimitData> = {
  name: 'limit',
  summary:
    'limits the memory or open files of a node to its current usage or less, and restarts it if it crashes',
  variants: ['memory', 'open-files'],
  requires: {
    mechanisms: ['limit-resources'],
    prerequisites: 'Linux; for open files in containers, also root on the Docker host',
  },
  effects: { mayCrashNodes: true },
  unsupportedReason: (cluster) =>
    allNodesHave(cluster, 'limit')
      ? null
      : 'limits of running processes can be set only on Linux; run dtest in a Linux container (`dtest doctor` prints the command), or for limit:memory use an image and --world docker',
  preflight: (_cluster, variant, { tryMechanism }) => tryMechanism(`${variant as Resource}-limit`),
  choose(variant, context) {
    const targets = chooseOne(context);
    if (targets === null) return null;
    const data = { share: chooseAllowance(context, [0.5, 0.9, 1]) };
    const summary = describe({ variant, targets, data }, context);
    // Clock faults reach a node through a file, which it cannot open under this limit.
    const alone = variant === 'open-files';
    return { kind: 'limit', variant, targets, summary, alone, data };
  },
  describe,
  async inject(fault, cluster) {
    await setLimits(fault, cluster, fault.data.share);
    return fault.data;
  },
  async heal(fault, cluster) {
    const { targets } = fault;
    await setLimits(fault, cluster, null);
    const endedNodes =
      targets.length - (await countRunning(targets.map((id) => getNode(cluster, id))));
    return { ...(await startNodes(cluster, targets)), ...tallyEvidence(cluster, { endedNodes }) };
  },
};

async function setLimits(
  { targets, variant }: Fault,
  cluster: FaultCluster,
  share: number | null,
): Promise<void> {
  for (const id of targets)
    await requireNode(cluster, id, 'limit').limit(variant as Resource, share);
}

function describe(
  { variant, targets, data }: FaultParameters<LimitData>,
  { leader }: View,
): string {
  return `${formatNodes(targets, leader)} limited to ${100 * data.share} % of the ${variant.replace('-', ' ')} in use`;
}
