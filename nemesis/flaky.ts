import type { LinkImpairments } from '../core/cluster/cluster.ts';
import type { Fault, FaultContext, Nemesis } from '../core/faults/nemesis.ts';
import { chooseAmount } from './intensity.ts';
import {
  type ImpairmentData,
  explainNotImpairable,
  healImpairments,
  injectImpairments,
  mergeImpairments,
  tryImpairments,
} from './link-impairments.ts';
import {
  type FaultParameters,
  type View,
  chooseNodes,
  formatNodes,
  listLinkedNodes,
} from './targets.ts';

/**
 * Makes some or all links drop, duplicate, corrupt or delay messages. With `lag`, the incoming
 * messages of one node (the leader, if any) are increasingly delayed, and after a while its
 * outgoing messages are dropped. The node then falls behind while stale responses suggest that all
 * is well.
 */
export const flaky: Nemesis<ImpairmentData> = {
  name: 'flaky',
  summary: 'makes links drop, corrupt, duplicate, delay or reorder messages',
  details: [
    'Local nodes without network namespaces get proxies, which see only an ordered stream of bytes. `loss`, `duplication` and `corruption` are not available there.',
  ],
  variants: ['loss', 'duplication', 'slow', 'lag', 'corruption'],
  evidence: { counter: 'impairments', sparesClients: true },
  selection: { isInAll: true },
  requires: {
    needsPeers: true,
    mechanisms: ['delay-messages'],
    variantMechanisms: {
      loss: 'drop-packets',
      duplication: 'drop-packets',
      corruption: 'corrupt-packets',
    },
    prerequisites: 'nodes that connect to each other',
    cutsLinks: true,
    impairsLinks: true,
  },
  unsupportedReason: explainNotImpairable,
  preflight: (cluster, variant, { rng }) => tryImpairments(flaky, cluster, variant, rng),
  choose(variant, context) {
    if (variant === 'lag') return chooseLag(context);
    const { rng } = context;
    const nodes = listLinkedNodes(context);
    const impairments = impairmentsByVariant[variant]?.(chooseAmount(context, [0.05, 0.2, 0.5]));
    if (impairments === undefined) throw new Error(`expected a variant of flaky, got ${variant}`);
    const fraction = chooseAmount(context, [0.3, 1]);
    const all = nodes.flatMap((from) =>
      nodes.filter((to) => to !== from).map((to) => ({ from, to, ...impairments })),
    );
    if (all.length === 0) return null;
    const draws = all.map(() => rng.float());
    // The link with the lowest draw is always impaired.
    const maxDraw = Math.max(
      fraction,
      draws.reduce((one, other) => Math.min(one, other)),
    );
    const links = all.filter((_, at) => (draws[at] as number) <= maxDraw);
    const summary = describe({ variant, targets: [], data: { links } }, context);
    return { kind: 'flaky', variant, targets: [], summary, data: { links } };
  },
  describe,
  inject: injectImpairments,
  heal: healImpairments,
  merge: mergeImpairments,
};

function chooseLag(context: FaultContext): Fault<ImpairmentData> | null {
  const { rng } = context;
  const [node] = chooseNodes('leader', context) ?? [];
  if (node === undefined) return null;
  const backlog = chooseAmount(context, [0.5, 1, 2]);
  const afterMs = rng.pick([100, 200, 400]);
  const others = listLinkedNodes(context).filter((other) => other !== node);
  const links = others.flatMap((other) => [
    { from: other, to: node, loss: 0, duplication: 0, slowMs: 0, backlog },
    { from: node, to: other, loss: 1, duplication: 0, slowMs: 0, afterMs },
  ]);
  const summary = describe({ variant: 'lag', targets: [node], data: { links } }, context);
  return { kind: 'flaky', variant: 'lag', targets: [node], summary, data: { links } };
}

const impairmentsByVariant: Readonly<Record<string, (fraction: number) => LinkImpairments>> = {
  loss: (fraction) => ({ loss: fraction, duplication: 0, slowMs: 0 }),
  duplication: (fraction) => ({ loss: 0, duplication: fraction, slowMs: 0 }),
  corruption: (fraction) => ({ loss: 0, duplication: 0, slowMs: 0, corruption: fraction }),
  slow: (fraction) => ({ loss: 0, duplication: 0, slowMs: 500 * fraction }),
};

function describe(
  { variant, targets, data: { links } }: FaultParameters<ImpairmentData>,
  { leader }: View,
): string {
  if (variant !== 'lag')
    return `packet ${variant === 'slow' ? 'delay' : variant} on ${links.length} links`;
  const { afterMs = 0 } = links.find(({ from }) => targets.includes(from)) ?? {};
  return `${formatNodes(targets, leader)} receives messages with a growing delay, and after ${afterMs} ms all that it sends is lost`;
}
