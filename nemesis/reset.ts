import type { Nemesis } from '../core/faults/nemesis.ts';
import type { FaultParameters, View } from './targets.ts';
import {
  type ImpairmentData,
  chooseLinks,
  describeLinks,
  explainNotImpairable,
  healImpairments,
  impairLinks,
  injectImpairments,
  mergeImpairments,
  tryImpairments,
} from './link-impairments.ts';

/** The fraction of messages that are lost together with their connection. */
const fractions: Readonly<Record<string, number>> = { rare: 0.02, frequent: 0.3, fin: 0.05 };

/**
 * Repeatedly ends connections between nodes: with RST, like a firewall that loses its connection
 * state, or with FIN, like a proxy or a connection pooler that shuts down. A FIN also arrives
 * between requests, when no call of the receiver fails because of it.
 */
export const reset: Nemesis<ImpairmentData> = {
  name: 'reset',
  summary:
    'ends active connections between some nodes and their peers: with RST, rarely or frequently, or with FIN',
  variants: ['rare', 'frequent', 'fin'],
  selection: {
    isInAll: true,
    optInVariants: ['fin'],
    minorityVariants: ['rare', 'frequent', 'fin'],
    betweenRoles: { variants: ['rare', 'frequent', 'fin'], defaults: ['frequent', 'fin'] },
  },
  evidence: { counter: 'impairments' },
  requires: {
    needsPeers: true,
    mechanisms: ['end-connections'],
    prerequisites: 'nodes that connect to each other',
    cutsLinks: true,
    impairsLinks: true,
  },
  unsupportedReason: explainNotImpairable,
  preflight: (cluster, variant, { rng }) => tryImpairments(reset, cluster, variant, rng),
  choose(variant, context) {
    const chosen = chooseLinks(context);
    if (chosen === null) return null;
    const fraction = fractions[variant];
    if (fraction === undefined) throw new Error(`expected a variant of reset, got ${variant}`);
    const isGraceful = variant === 'fin';
    const ending = isGraceful ? { closes: fraction, idleCloses: fraction } : { resets: fraction };
    const { targets } = chosen;
    const data = impairLinks(chosen, { loss: 0, duplication: 0, slowMs: 0, ...ending });
    const summary = describe({ variant, targets, data }, context);
    return { kind: 'reset', variant, targets, summary, data };
  },
  describe,
  inject: injectImpairments,
  heal: healImpairments,
  merge: mergeImpairments,
};

function describe(fault: FaultParameters<ImpairmentData>, view: View): string {
  const links = describeLinks(fault, view);
  const { closes, resets = 0 } = fault.data.links[0] ?? {};
  return closes === undefined
    ? `${links} lose ${100 * resets} % of messages with their connections`
    : `${links} end their connections (FIN) in place of ${100 * closes} % of messages, and after as many`;
}
