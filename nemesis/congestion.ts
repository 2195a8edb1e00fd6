import type { LinkImpairments } from '../core/cluster/cluster.ts';
import type { FaultContext, Nemesis } from '../core/faults/nemesis.ts';
import { chooseAllowance, chooseAmount } from './intensity.ts';
import {
  chooseLinks,
  createImpairmentFault,
  healImpairments,
  injectImpairments,
  mergeImpairments,
  explainNotImpairable,
  tryImpairments,
} from './link-impairments.ts';

const variants = ['delay', 'bandwidth', 'drip'];

/** Slows down the links of some nodes in one or both directions, like a saturated network. */
export const congestion: Nemesis = {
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
    const { does, ...impairments } = chooseImpairments(context);
    const all = { loss: 0, duplication: 0, slowMs: 0, ...impairments };
    return createImpairmentFault(chosen, all, { kind: 'congestion', variant, does });
  },
  inject: injectImpairments,
  heal: healImpairments,
  merge: mergeImpairments,
};

type ChooseImpairments = (
  context: FaultContext,
) => Partial<LinkImpairments> & { readonly does: string };

const impairmentsByVariant: Readonly<Record<string, ChooseImpairments>> = {
  delay: (context) => {
    const delayMs = chooseAmount(context, [20, 100, 300]);
    const slowMs = delayMs / 2;
    const does = `take ${delayMs} to ${delayMs + slowMs} ms longer`;
    return { delayMs, slowMs, correlation: 0.25, does };
  },
  bandwidth: (context) => {
    const bytesPerSecond = chooseAllowance(context, [4000, 20_000, 100_000]);
    return { bytesPerSecond, does: `carry ${bytesPerSecond / 1000} kB a second` };
  },
  drip: (context) => {
    const pieceBytes = chooseAllowance(context, [1, 10, 100]);
    const bytesPerSecond = 200 * pieceBytes;
    return { pieceBytes, bytesPerSecond, does: `carry ${pieceBytes} bytes every 5 ms` };
  },
};
