import type { Link } from '../core/cluster/cluster.ts';
import type { Fault, FaultContext, Nemesis } from '../core/faults/nemesis.ts';
import type { NodeId } from '../core/cluster/node-id.ts';
import { chooseAmount } from './intensity.ts';
import {
  chooseNodes,
  linksBetween,
  listDistinctLinks,
  listLinkedNodes,
  mergeFaults,
} from './targets.ts';

/** Partitions the network in topologies that are known to break distributed systems. */
export const partition: Nemesis = {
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
    return chooser(context);
  },
  async inject(fault, cluster) {
    const cut = fault.data.cut as unknown as readonly Link[];
    return { ...(await cluster.network.apply({ cut })) };
  },
  heal: async (_fault, cluster) => ({ ...(await cluster.network.apply({ cut: [] })) }),
  merge(faults) {
    const links = faults.flatMap(({ data }) => data.cut as unknown as readonly Link[]);
    const cut = listDistinctLinks(links).map(({ from, to }) => ({ from, to }));
    return mergeFaults(faults, { cut });
  },
};

type ChoosePartition = (context: FaultContext) => Fault | null;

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
    return partitionFault({
      variant: 'ring',
      cut,
      alone: true,
      targets: [],
      summary: `each node reaches only its neighbors in the ring ${circle.join('–')}`,
    });
  },

  /** Cuts directed links at random, but none within one majority. */
  random: (context) => {
    const { rng } = context;
    const nodes = listLinkedNodes(context);
    const targets = chooseNodes('minority', context);
    if (targets === null) return null;
    const links = nodes
      .flatMap((from) => without([from], nodes).map((to) => ({ from, to })))
      .filter(({ from, to }) => targets.includes(from) || targets.includes(to));
    const count = Math.ceil(chooseAmount(context, [0.25, 0.5, 0.75]) * links.length);
    const cut = rng.shuffle(links).slice(0, count);
    const summary = `${count} of the ${links.length} links of ${formatGroup(targets)} cut`;
    return partitionFault({ variant: 'random', cut, targets, summary });
  },

  /** Isolates every node, or cuts every node off from the peers. */
  all: (context) => {
    const { nodes, named: targets = nodes, peers } = context;
    const linked = listLinkedNodes(context);
    const cut = targets.flatMap((node, at) =>
      linksBetween([node], without(targets.slice(0, at + 1), linked)),
    );
    const summary = `${formatGroup(targets)} cut off${formatPeers(peers)}`;
    return partitionFault({ variant: 'all', cut, targets, alone: true, summary });
  },

  /** Cuts all links from one node, or all links to it. */
  'one-way': (context) => {
    const node = pickHealthy(context);
    if (node === null) return null;
    const others = without([node], listLinkedNodes(context));
    const mute = context.rng.float() < 0.5;
    const peers = context.peers === undefined ? undefined : formatGroup(others);
    const whole = mute ? `no node receives messages from ${node}` : `${node} receives no messages`;
    const partial = `the links ${mute ? `from ${node} to ${peers}` : `from ${peers} to ${node}`} cut`;
    return partitionFault({
      variant: 'one-way',
      cut: others.map((other) => (mute ? { from: node, to: other } : { from: other, to: node })),
      targets: [node],
      summary: peers === undefined ? whole : partial,
    });
  },
};

function bridge(variant: string, { nodes, rng }: FaultContext): Fault | null {
  if (nodes.length < 3) return null;
  const [middle, ...others] = rng.shuffle(nodes);
  const half = Math.ceil(others.length / 2);
  const left = others.slice(0, half);
  const right = others.slice(half);
  return partitionFault({
    variant,
    cut: linksBetween(left, right),
    alone: true,
    targets: [],
    summary: `${formatGroup(left)} cut off from ${formatGroup(right)}, while ${middle ?? ''} reaches both sides`,
  });
}

function isolate(variant: string, node: NodeId | null, context: FaultContext): Fault | null {
  const { afflicted: faulted, maxAfflicted: maxFaulted } = context;
  if (node === null || new Set([...faulted, node]).size > maxFaulted) return null;
  const others = without([node], listLinkedNodes(context));
  return partitionFault({
    variant,
    cut: linksBetween([node], others),
    targets: [node],
    summary: `${node}${node === context.leader ? ' (leader)' : ''} cut off${formatPeers(context.peers)}`,
  });
}

/** Creates a complete partition between two groups. */
function split(held: readonly NodeId[], others: readonly NodeId[]): Fault {
  return partitionFault({
    variant: 'majority',
    cut: linksBetween(held, others),
    targets: held,
    summary: `${formatGroup(held)} cut off from ${formatGroup(others)}`,
  });
}

function without(left: readonly NodeId[], nodes: readonly NodeId[]): readonly NodeId[] {
  return nodes.filter((node) => !left.includes(node));
}

function pickHealthy(context: FaultContext): NodeId | null {
  return chooseNodes('one', context)?.[0] ?? null;
}

function partitionFault(options: {
  readonly variant: string;
  readonly cut: readonly Link[];
  readonly targets: readonly NodeId[];
  readonly alone?: boolean;
  readonly summary: string;
}): Fault {
  const cut = options.cut.map(({ from, to }) => ({ from, to }));
  return { kind: 'partition', ...options, data: { cut } };
}

function formatPeers(peers: readonly NodeId[] | undefined): string {
  return peers === undefined ? '' : ` from ${formatGroup(peers)}`;
}

function formatGroup(nodes: readonly NodeId[]): string {
  return [...nodes].sort().join(' ');
}
