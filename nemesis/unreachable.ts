import type { Nemesis } from '../core/faults/nemesis.ts';
import {
  type FaultParameters,
  type View,
  chooseNodes,
  formatNodes,
  mergeFaults,
  nodeVariants,
} from './targets.ts';

/** Cuts clients off from nodes that their peers can still reach. */
export const unreachable: Nemesis = {
  name: 'unreachable',
  summary: 'cuts the links between clients and nodes, while the nodes still reach each other',
  variants: nodeVariants,
  selection: { isInAll: true, leaderVariant: 'leader', minorityVariants: nodeVariants },
  evidence: { counter: 'cut-clients' },
  requires: {
    mechanisms: ['cut-clients'],
    cutsLinks: true,
    cutsClients: true,
  },
  unsupportedReason: ({ network, world }) =>
    network.cutClients !== undefined
      ? null
      : `the ${world} world cannot cut the client links of this system`,
  choose(variant, context) {
    const targets = chooseNodes(variant, context);
    if (targets === null) return null;
    const summary = describe({ variant, targets, data: {} }, context);
    return { kind: 'unreachable', variant, targets, summary, data: {} };
  },
  describe,
  async inject({ targets }, { network }) {
    if (network.cutClients === undefined)
      throw new Error('expected a network that can cut client links');
    return { ...(await network.cutClients(targets)) };
  },
  heal: async (_fault, { network }) => ({ ...(await network.cutClients?.([])) }),
  merge: (faults) => mergeFaults(faults, {}),
};

function describe({ targets }: FaultParameters, { leader }: View): string {
  return `no client reaches ${formatNodes(targets, leader)}`;
}
