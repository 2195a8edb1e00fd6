import type { Nemesis } from '../core/faults/nemesis.ts';
import { chooseAllowance } from './intensity.ts';
import { tallyEvidence } from './tally.ts';
import { allNodesHave, chooseNodes, formatNodes, nodeVariants, requireNode } from './targets.ts';

/** Throttles the CPU of nodes, as noisy neighbors do: they keep running, but slowly. */
export const starve: Nemesis = {
  name: 'starve',
  summary: 'throttles nodes to a small fraction of one CPU',
  variants: nodeVariants,
  effects: { listClasses: () => ['cut-or-pause'] },
  selection: {
    isInAll: true,
    leaderVariant: 'leader',
    minorityVariants: nodeVariants,
  },
  requires: {
    mechanisms: ['limit-cpu'],
  },
  unsupportedReason: (cluster) =>
    allNodesHave(cluster, 'limitCpu') ? null : `the ${cluster.world} world cannot limit CPU`,
  preflight: (_cluster, _variant, { tryMechanism }) => tryMechanism('cpu-limit'),
  choose(variant, context) {
    const targets = chooseNodes(variant, context);
    if (targets === null) return null;
    const share = chooseAllowance(context, [0.01, 0.03, 0.1]);
    const summary = `${formatNodes(targets, context.leader)} throttled to ${100 * share} % of one CPU`;
    return { kind: 'starve', variant, targets, summary, data: { share } };
  },
  async inject({ targets, data }, cluster) {
    const share = Number(data.share);
    await Promise.all(targets.map((id) => requireNode(cluster, id, 'limitCpu').limitCpu(share)));
    return { share };
  },
  async heal({ targets }, cluster) {
    const counts = await Promise.all(
      targets.map((id) => requireNode(cluster, id, 'limitCpu').limitCpu(null)),
    );
    return {
      share: null,
      ...tallyEvidence(cluster, ...counts.map((throttledPeriods) => ({ throttledPeriods }))),
    };
  },
};
