import type { FaultCluster } from '../core/faults/fault-cluster.ts';
import type { Fault, Nemesis } from '../core/faults/nemesis.ts';
import type { NodeId } from '../core/cluster/node-id.ts';
import { rollingRestart } from './rolling.ts';
import {
  type FaultParameters,
  type NodeWith,
  type View,
  allNodesHave,
  formatNodes,
  requireNode,
  startNodes,
} from './targets.ts';

type UpgradeData = Readonly<{ nodes: readonly NodeId[] }>;

/**
 * A rolling upgrade of all or half of the nodes, followed by a rolling downgrade. `for-good` skips
 * the downgrade.
 */
export const upgrade: Nemesis<UpgradeData> = {
  name: 'upgrade',
  summary: 'performs a rolling upgrade to a second version, and later a rolling downgrade',
  variants: ['all', 'half', 'for-good'],
  effects: { listClasses: () => ['restart'] },
  selection: { optInVariants: ['for-good'] },
  requires: {
    mechanisms: ['upgrade'],
    prerequisites: '`--upgrade-to`',
  },
  unsupportedReason: (cluster) =>
    allNodesHave(cluster, 'setUpgraded')
      ? (cluster.restartObstacle ?? null)
      : 'it needs a second version: dtest run --upgrade-to name=value',
  choose(variant, context) {
    const { nodes: all, rng } = context;
    const count = variant === 'half' ? Math.ceil(all.length / 2) : all.length;
    const data = { nodes: rng.shuffle(all).slice(0, count) };
    const summary = describe({ variant, targets: [], data }, context);
    return { kind: 'upgrade', variant, targets: [], alone: true, summary, data };
  },
  describe,
  inject: () => Promise.resolve({}),
  async sustain(fault, cluster, time) {
    const rollTo = (isUpgraded: boolean): Promise<number> => {
      const nodes = getTargets(fault, cluster).filter((node) => node.isUpgraded() !== isUpgraded);
      return rollingRestart(nodes, time, (node) => node.setUpgraded(isUpgraded));
    };
    const upgradedNodes = await rollTo(true);
    await time.over;
    return {
      upgradedNodes,
      downgradedNodes: fault.variant === 'for-good' ? 0 : await rollTo(false),
    };
  },
  // There is work left only if a rolling restart was aborted.
  async heal(fault, cluster) {
    const nodes = getTargets(fault, cluster);
    for (const node of nodes) {
      if (fault.variant === 'for-good' || !node.isUpgraded()) continue;
      await node.kill();
      node.setUpgraded(false);
    }
    return startNodes(
      cluster,
      nodes.map(({ id }) => id),
    );
  },
};

function getTargets(
  { data }: Fault<UpgradeData>,
  cluster: FaultCluster,
): NodeWith<'isUpgraded' | 'setUpgraded'>[] {
  return data.nodes.map((id) => requireNode(cluster, id, 'isUpgraded', 'setUpgraded'));
}

function describe({ data }: FaultParameters<UpgradeData>, { leader }: View): string {
  return `${formatNodes(data.nodes, leader)} upgraded one at a time`;
}
