import type { Link } from '../core/cluster/cluster.ts';
import type { FaultContext, Nemesis } from '../core/faults/nemesis.ts';
import type { NodeId } from '../core/cluster/node-id.ts';
import { chooseAmount } from './intensity.ts';
import {
  type FaultParameters,
  type View,
  chooseNodes,
  formatNodes,
  isBetweenRoles,
  linksBetween,
  listDistinctLinks,
  listLinkedNodes,
  mergeFaults,
} from './targets.ts';

type PartitionData = Readonly<{ cut: readonly Readonly<Link>[] }>;

/** Partitions the network in topologies that are known to break distributed systems. */
export const partition: Nemesis<PartitionData> = {
  name: 'partition',
  summary:
    'partitions the network: isolates one node or the leader, splits the cluster, forms a bridge or a ring, cuts links in one direction or at random, or cuts two roles off from each other',
  variants: [
    'isolate-one',
    'isolate-leader',
    'majority',
    'bridge',
    'ring',
    'one-way',
    'random',
    'all',
  ],
  selection: {
    isInAll: true,
    optInVariants: ['random', 'all'],
    threeNodeVariants: ['bridge', 'ring'],
    betweenRoles: {
      variants: ['isolate-one', 'isolate-leader', 'one-way', 'all'],
      defaults: ['isolate-one', 'all'],
    },
    leaderVariant: 'isolate-leader',
    minorityVariants: ['isolate-one', 'isolate-leader', 'majority', 'bridge', 'ring', 'one-way'],
  },
  evidence: { counter: 'cut-links', sparesClients: true },
  requires: {
    needsPeers: true,
    mechanisms: ['cut-links'],
    prerequisites: 'nodes that connect to each other',
    cutsLinks: true,
    setsCuts: true,
  },
  unsupportedReason: ({ nodes }) =>
    nodes.length < 2 ? 'a partition needs at least 2 nodes' : null,
  choose(variant, context) {
    const chooser = choosersByVariant[variant];
    if (chooser === undefined) throw new Error(`expected a variant of partition, got ${variant}`);
    const chosen = chooser(context);
    if (chosen === null) return null;
    const data = { cut: chosen.cut.map(({ from, to }) => ({ from, to })) };
    return { kind: 'partition', ...chosen, summary: describe({ ...chosen, data }, context), data };
  },
  describe,
  inject: async ({ data: { cut } }, cluster) => ({ ...(await cluster.network.apply({ cut })) }),
  heal: async (_fault, cluster) => ({ ...(await cluster.network.apply({ cut: [] })) }),
  merge(faults) {
    const links = faults.flatMap(({ data }) => data.cut);
    const cut = listDistinctLinks(links).map(({ from, to }) => ({ from, to }));
    return mergeFaults(faults, { cut });
  },
};

interface Partition {
  readonly variant: string;
  readonly cut: readonly Link[];
  readonly targets: readonly NodeId[];
  readonly alone?: boolean;
}

type ChoosePartition = (context: FaultContext) => Partition | null;

const choosersByVariant: Readonly<Record<string, ChoosePartition>> = {
  'isolate-one': (context) => isolate('isolate-one', pickHealthy(context), context),
  'isolate-leader': (context) =>
    isolate('isolate-leader', context.leader ?? pickHealthy(context), context),

  /**
   * Splits the cluster into a majority and a minority. Nodes that already have a fault go in the
   * minority.
   */
  majority: (context) => {
    const { nodes, afflicted: faulted, named, maxAfflicted: maxFaulted, rng } = context;
    if (named !== undefined) return split(named, without(named, nodes));
    const order = rng.shuffle(nodes);
    const sorted = [
      ...order.filter((node) => faulted.has(node)),
      ...order.filter((node) => !faulted.has(node)),
    ];
    const minority = sorted.slice(0, maxFaulted);
    const others = [...sorted.slice(maxFaulted), ...(context.otherNodes ?? [])];
    return minority.length < faulted.size || others.length === 0 ? null : split(minority, others);
  },

  /** Two halves that are connected only through one node. */
  bridge: (context) => bridge('bridge', context),

  /**
   * Every node reaches a majority, and no two nodes reach the same one (Jepsen's majorities-ring).
   * A ring of three is fully connected, so one link is cut, which makes it a bridge.
   */
  ring: (context) => {
    const { nodes, rng } = context;
    if (nodes.length <= 3) return bridge('ring', context);
    const circle = rng.shuffle(nodes);
    const neighbors = Math.floor(circle.length / 2);
    const reach = Math.ceil(neighbors / 2);
    const distance = (a: number, b: number): number =>
      Math.min(Math.abs(a - b), circle.length - Math.abs(a - b));
    const cut = circle.flatMap((from, a) =>
      circle.flatMap((to, b): Link[] => (distance(a, b) > reach ? [{ from, to }] : [])),
    );
    return {
      variant: 'ring',
      cut,
      alone: true,
      targets: [],
    };
  },

  /** Cuts directed links at random, but none within one majority. */
  random: (context) => {
    const { rng } = context;
    const targets = chooseNodes('minority', context);
    if (targets === null) return null;
    const links = listLinksOf(targets, context);
    const count = Math.ceil(chooseAmount(context, [0.25, 0.5, 0.75]) * links.length);
    const cut = rng.shuffle(links).slice(0, count);
    return { variant: 'random', cut, targets };
  },

  /** Isolates every node, or cuts every node off from the peers. */
  all: (context) => {
    const { nodes, named: targets = nodes } = context;
    const linked = listLinkedNodes(context);
    const cut = targets.flatMap((node, at) =>
      linksBetween([node], without(targets.slice(0, at + 1), linked)),
    );
    return { variant: 'all', cut, targets, alone: true };
  },

  /** Cuts all links from one node, or all links to it. */
  'one-way': (context) => {
    const node = pickHealthy(context);
    if (node === null) return null;
    const others = without([node], listLinkedNodes(context));
    const mute = context.rng.float() < 0.5;
    return {
      variant: 'one-way',
      cut: others.map((other) => (mute ? { from: node, to: other } : { from: other, to: node })),
      targets: [node],
    };
  },
};

function bridge(variant: string, { nodes, rng }: FaultContext): Partition | null {
  if (nodes.length < 3) return null;
  // The first node is the bridge.
  const others = rng.shuffle(nodes).slice(1);
  const half = Math.ceil(others.length / 2);
  const left = others.slice(0, half);
  const right = others.slice(half);
  return {
    variant,
    cut: linksBetween(left, right),
    alone: true,
    targets: [],
  };
}

function isolate(variant: string, node: NodeId | null, context: FaultContext): Partition | null {
  const { afflicted: faulted, maxAfflicted: maxFaulted } = context;
  if (node === null || new Set([...faulted, node]).size > maxFaulted) return null;
  const others = without([node], listLinkedNodes(context));
  return {
    variant,
    cut: linksBetween([node], others),
    targets: [node],
  };
}

/** Creates a complete partition between two groups. */
function split(held: readonly NodeId[], others: readonly NodeId[]): Partition {
  return {
    variant: 'majority',
    cut: linksBetween(held, others),
    targets: held,
  };
}

function without(left: readonly NodeId[], nodes: readonly NodeId[]): readonly NodeId[] {
  return nodes.filter((node) => !left.includes(node));
}

function pickHealthy(context: FaultContext): NodeId | null {
  return chooseNodes('one', context)?.[0] ?? null;
}

/** Each variant lists its links in a fixed order, from which its shape follows. */
function describe(
  { variant, targets, data: { cut } }: FaultParameters<PartitionData>,
  view: View,
): string {
  const senders = [...new Set(cut.map(({ from }) => from))];
  const linked = [...new Set(cut.flatMap(({ from, to }) => [from, to]))];
  const held = formatGroup(targets);
  const others = formatGroup(without(targets, linked));
  const isPartial = isBetweenRoles([...linked, ...targets], view);
  const ending = `cut off${isPartial ? ` from ${others}` : ''}`;
  switch (variant) {
    case 'majority':
      return `${held} cut off from ${others}`;
    case 'bridge':
    case 'ring':
      return variant === 'ring' && senders.length > 3
        ? `each node reaches only its neighbors in the ring ${senders.join('–')}`
        : describeBridge(cut, view);
    case 'random':
      return `${cut.length} of the ${listLinksOf(targets, view).length} links of ${held} cut`;
    case 'all':
      return `${held} ${ending}`;
    case 'one-way':
      if (senders.every((node) => targets.includes(node)))
        return isPartial
          ? `the links from ${held} to ${others} cut`
          : `no node receives messages from ${held}`;
      return isPartial ? `the links from ${others} to ${held} cut` : `${held} receives no messages`;
    default:
      return `${formatNodes(targets, view.leader)} ${ending}`;
  }
}

function describeBridge(cut: readonly Link[], { nodes }: View): string {
  const listCutFrom = (node?: NodeId): NodeId[] =>
    cut.filter(({ from }) => from === node).map(({ to }) => to);
  const right = listCutFrom(cut[0]?.from);
  const left = listCutFrom(right[0]);
  const middle = without([...left, ...right], nodes);
  const verb = middle.length === 1 ? 'reaches' : 'reach';
  return `${formatGroup(left)} cut off from ${formatGroup(right)}, while ${formatGroup(middle)} ${verb} both sides`;
}

/** Lists the directed links that have a target at one end. */
function listLinksOf(targets: readonly NodeId[], view: View): readonly Link[] {
  const nodes = listLinkedNodes(view);
  return nodes
    .flatMap((from) => without([from], nodes).map((to) => ({ from, to })))
    .filter(({ from, to }) => targets.includes(from) || targets.includes(to));
}

function formatGroup(nodes: readonly NodeId[]): string {
  return [...nodes].sort().join(' ');
}
