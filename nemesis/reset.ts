import type { Nemesis } from '../core/nemesis.ts';
import {
  chooseLinks,
  createImpairmentFault,
  healImpairments,
  injectImpairments,
  impairmentMechanisms,
  explainNotImpairable,
  tryImpairments,
} from './link-impairments.ts';

/** Repeatedly resets connections between nodes, like a firewall that loses its connection state. */
export const reset: Nemesis = {
  name: 'reset',
  summary: 'resets active connections between some nodes and their peers, rarely or frequently',
  variants: ['rare', 'frequent'],
  selection: { minorityVariants: ['rare', 'frequent'] },
  requires: {
    mechanisms: impairmentMechanisms,
    prerequisites: 'nodes that connect to each other',
    cutsLinks: true,
    impairsLinks: true,
  },
  unsupportedReason: explainNotImpairable,
  preflight: (cluster, variant) => tryImpairments(reset, cluster, variant),
  choose(variant, context) {
    const chosen = chooseLinks(context);
    if (chosen === null) return null;
    const resets = variant === 'frequent' ? 0.3 : 0.02;
    const impairments = { loss: 0, duplication: 0, slowMs: 0, resets };
    const does = `lose ${100 * resets} % of messages with their connections`;
    return createImpairmentFault(chosen, impairments, { kind: 'reset', variant, does });
  },
  inject: injectImpairments,
  heal: healImpairments,
};
