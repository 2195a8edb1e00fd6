import { type Cluster, type Node, type CpuLimit, hasCpuLimit } from '../core/cluster.ts';
import type { Nemesis } from '../core/nemesis.ts';
import { tryMechanism } from '../core/preflight.ts';
import { chooseNodes, formatNodes, getNode, nodeVariants } from './targets.ts';
import { chooseAllowance } from './intensity.ts';
import { tallyEvidence } from './tally.ts';

/** Throttles the CPU of nodes, as noisy neighbours do: they keep running, but slowly. */
export const starve: Nemesis = {
  name: 'starve',
  summary: 'throttles nodes to a small fraction of one CPU',
  variants: nodeVariants,
  selection: {
    leaderVariant: 'leader',
    minorityVariants: nodeVariants,
  },
  requires: {
    mechanisms: {
      local: 'SIGSTOP and SIGCONT in a duty cycle',
      docker: "the container's CPU quota",
    },
  },
  unsupportedReason: (cluster) =>
    cluster.nodes.every(hasCpuLimit) ? null : `the ${cluster.world} world cannot limit CPU`,
  preflight: (cluster) => tryMechanism(cluster, 'cpu-limit'),
  choose(variant, context) {
    const targets = chooseNodes(variant, context);
    if (targets === null) return null;
    const share = chooseAllowance(context, [0.01, 0.03, 0.1]);
    const summary = `${formatNodes(targets, context.leader)} left ${100 * share} % of a processor`;
    return { kind: 'starve', variant, targets, summary, data: { share } };
  },
  async inject({ targets, data }, cluster) {
    const share = Number(data.share);
    await Promise.all(targets.map((id) => requireCpuLimit(cluster, id).limitCpu(share)));
    return { share };
  },
  async heal({ targets }, cluster) {
    const counts = await Promise.all(
      targets.map((id) => requireCpuLimit(cluster, id).limitCpu(null)),
    );
    return {
      share: null,
      ...tallyEvidence(cluster, ...counts.map((throttledPeriods) => ({ throttledPeriods }))),
    };
  },
};

function requireCpuLimit(cluster: Cluster, id: string): Node & CpuLimit {
  const node = getNode(cluster, id);
  if (!hasCpuLimit(node)) throw new Error(`expected ${id} to support CPU limits`);
  return node;
}
