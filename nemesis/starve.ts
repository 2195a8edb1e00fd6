import type { Nemesis } from '../core/faults/nemesis.ts';
import { chooseAllowance } from './intensity.ts';
import { tallyEvidence } from './tally.ts';
import {
  type FaultParameters,
  type View,
  allNodesHave,
  chooseNodes,
  formatNodes,
  nodeVariants,
  requireNode,
} from './targets.ts';

type StarveData = Readonly<{ share: number }>;

/** Throttles the CPU of nodes, as noisy neighbors do: they keep running, but slowly. */
export const starve: Nemesis<StarveData> = {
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
    const data = { share: chooseAllowance(context, [0.01, 0.03, 0.1]) };
    const summary = describe({ variant, targets, data }, context);
    return { kind: 'starve', variant, targets, summary, data };
  },
  describe,
  async inject({ targets, data }, cluster) {
    const { share } = data;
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

function describe({ targets, data }: FaultParameters<StarveData>, { leader }: View): string {
  return `${formatNodes(targets, leader)} throttled to ${100 * data.share} % of one CPU`;
}
