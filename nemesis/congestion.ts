import type { LinkImpairments } from '../core/cluster/cluster.ts';
import type { FaultParameters, View } from './targets.ts';
import type { FaultContext, Nemesis } from '../core/faults/nemesis.ts';
import { chooseAllowance, chooseAmount } from './intensity.ts';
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

const variants = ['delay', 'bandwidth', 'drip'];

/** Slows down the links of some nodes in one or both directions, like a saturated network. */
export const congestion: Nemesis<ImpairmentData> = {
  name: 'congestion',
  summary:
    'slows down the links of some nodes: adds latency, limits bandwidth, or delivers a few bytes at a time',
  variants,
  selection: {
    isInAll: true,
    minorityVariants: variants,
    betweenRoles: { variants, defaults: variants },
  },
  evidence: { counter: 'impairments', sparesClients: true },
  requires: {
    needsPeers: true,
    streamVariants: ['drip'],
    mechanisms: ['throttle-links'],
    variantMechanisms: { drip: 'split-streams' },
    prerequisites: 'nodes that connect to each other',
    cutsLinks: true,
    impairsLinks: true,
  },
  unsupportedReason: explainNotImpairable,
  preflight: (cluster, variant, { rng }) => tryImpairments(congestion, cluster, variant, rng),
  choose(variant, context) {
    const chooseImpairments = impairmentsByVariant[variant];
    if (chooseImpairments === undefined)
      throw new Error(`expected a variant of congestion, got ${variant}`);
    const chosen = chooseLinks(context);
    if (chosen === null) return null;
    const { targets } = chosen;
    const impairments = { loss: 0, duplication: 0, slowMs: 0, ...chooseImpairments(context) };
    const data = impairLinks(chosen, impairments);
    const summary = describe({ variant, targets, data }, context);
    return { kind: 'congestion', variant, targets, summary, data };
  },
  describe,
  inject: injectImpairments,
  heal: healImpairments,
  merge: mergeImpairments,
};

type ChooseImpairments = (context: FaultContext) => Partial<LinkImpairments>;

const impairmentsByVariant: Readonly<Record<string, ChooseImpairments>> = {
  delay: (context) => {
    const delayMs = chooseAmount(context, [20, 100, 300]);
    return { delayMs, slowMs: delayMs / 2, correlation: 0.25 };
  },
  bandwidth: (context) => ({ bytesPerSecond: chooseAllowance(context, [4000, 20_000, 100_000]) }),
  drip: (context) => {
    const pieceBytes = chooseAllowance(context, [1, 10, 100]);
    return { pieceBytes, bytesPerSecond: 200 * pieceBytes };
  },
};

function describe(fault: FaultParameters<ImpairmentData>, view: View): string {
  const links = describeLinks(fault, view);
  const { delayMs = 0, slowMs = 0, bytesPerSecond, pieceBytes } = fault.data.links[0] ?? {};
  if (pieceBytes !== undefined) return `${links} carry ${pieceBytes} bytes every 5 ms`;
  if (bytesPerSecond !== undefined) return `${links} carry ${bytesPerSecond / 1000} kB a second`;
  return `${links} take ${delayMs} to ${delayMs + slowMs} ms longer`;
}
