import type { Link } from '../core/cluster/cluster.ts';
import type { JsonObject } from '../core/json.ts';
import type { FaultCluster, FaultNode } from '../core/faults/fault-cluster.ts';
import type { Fault, FaultContext, Nemesis } from '../core/faults/nemesis.ts';
import type { NodeId } from '../core/cluster/node-id.ts';

/** The variants that select the targets of a node-level fault. */
export const nodeVariants = ['one', 'leader', 'minority'] as const;

/**
 * Additional variants of process faults. `majority` and `all` remove the quorum, so they run alone.
 */
export const rareVariants = ['follower', 'majority', 'all'] as const;

/** The parts of a fault from which its summary follows. */
export type FaultParameters<Data extends JsonObject = JsonObject> = Pick<
  Fault<Data>,
  'variant' | 'targets' | 'data'
>;

/** What a summary may say about the cluster. */
export type View = Pick<FaultContext, 'nodes' | 'otherNodes' | 'peers' | 'leader'>;

/** Creates `choose` and `describe` of a fault that does the same thing to the process of every target. */
export function createProcessChoice(
  kind: string,
  done: string,
): Pick<Nemesis, 'choose' | 'describe'> {
  return {
    choose: (variant, context) => chooseProcessFault({ kind, variant, done }, context),
    describe: ({ targets }, { leader }) => describeProcessFault(targets, leader, done),
  };
}

function describeProcessFault(
  targets: readonly NodeId[],
  leader: NodeId | undefined,
  done: string,
): string {
  return `${formatNodes(targets, leader)} ${done}`;
}

/** Chooses a fault that does the same thing to the process of every target. */
export function chooseProcessFault(
  { kind, variant, done }: Readonly<Record<'kind' | 'variant' | 'done', string>>,
  context: FaultContext,
): Fault | null {
  const { nodes, leader, rng, named = nodes } = context;
  const alone = variant === 'majority' || variant === 'all';
  const count = variant === 'all' ? nodes.length : Math.floor(nodes.length / 2) + 1;
  const targets = alone ? rng.shuffle(named).slice(0, count).sort() : chooseNodes(variant, context);
  if (targets === null) return null;
  const summary = describeProcessFault(targets, leader, done);
  return { kind, variant, targets, summary, data: {}, ...(alone ? { alone } : {}) };
}

/** Chooses one node, or all the nodes that the user named. */
export function chooseOne(context: FaultContext): readonly NodeId[] | null {
  return chooseNodes((context.named?.length ?? 1) > 1 ? 'minority' : 'one', context);
}

/**
 * Chooses a variant's targets among the nodes without an active fault, within `maxAfflicted`.
 * Returns null if no node is available.
 */
export function chooseNodes(variant: string, context: FaultContext): readonly NodeId[] | null {
  const { leader, rng, preferred = [] } = context;
  const healthy = listHealthyNodes(context);
  const room = Math.min(healthy.length, context.maxAfflicted - context.afflicted.size);
  if (room <= 0) return null;
  const isPreferred = (node: NodeId): boolean => preferred.includes(node);
  const best = healthy.some(isPreferred) ? healthy.filter(isPreferred) : healthy;
  switch (variant) {
    case 'one':
      return [rng.pick(best)];
    case 'leader':
      return [leader !== undefined && healthy.includes(leader) ? leader : rng.pick(best)];
    case 'follower': {
      const { leaders = [leader] } = context;
      const followers = healthy.filter((node) => !leaders.includes(node));
      return followers.length === 0 ? null : [rng.pick(followers)];
    }
    case 'minority':
      return rng
        .shuffle(healthy)
        .sort((a, b) => Number(isPreferred(b)) - Number(isPreferred(a)))
        .slice(0, room)
        .sort();
    default:
      throw new Error(`expected one of ${nodeVariants.join(', ')}, got ${variant}`);
  }
}

/** Lists the possible targets that have no active fault. */
export function listHealthyNodes({ nodes, afflicted, named = nodes }: FaultContext): NodeId[] {
  return named.filter((node) => !afflicted.has(node));
}

/** Lists the links between two groups of nodes, in both directions. */
export function linksBetween(left: readonly NodeId[], right: readonly NodeId[]): Link[] {
  return left.flatMap((a) =>
    right.flatMap((b): Link[] => [
      { from: a, to: b },
      { from: b, to: a },
    ]),
  );
}

/** Lists each directed link once. */
export function listDistinctLinks(links: readonly Link[]): Link[] {
  return [...new Map(links.map((link) => [`${link.from} ${link.to}`, link])).values()];
}

/** Returns one fault with the targets of all, and these parameters. */
export function mergeFaults<Data extends JsonObject>(
  faults: readonly Fault<Data>[],
  data: Data,
): Fault<Data> | null {
  const [first] = faults;
  const targets = [...new Set(faults.flatMap((fault) => fault.targets))];
  return first === undefined ? null : { ...first, targets, data };
}

/** Returns the nodes that can be at the other end of a target's link, in any role. */
export function listLinkedNodes({ nodes, otherNodes = [], peers }: View): readonly NodeId[] {
  return peers ?? [...nodes, ...otherNodes];
}

/** Whether a fault on the links among these nodes is aimed at a second role, and not at all other nodes. */
export function isBetweenRoles(linked: readonly NodeId[], view: View): boolean {
  return view.peers !== undefined || listLinkedNodes(view).some((node) => !linked.includes(node));
}

/** A node that has these optional capabilities. */
export type NodeWith<Name extends keyof FaultNode> = FaultNode & Required<Pick<FaultNode, Name>>;

/** Whether every node of the cluster has a capability. */
export function allNodesHave({ nodes }: FaultCluster, capability: keyof FaultNode): boolean {
  return nodes.every((node) => capability in node);
}

/** Returns a node of the cluster. Throws if it lacks one of the capabilities. */
export function requireNode<Name extends keyof FaultNode>(
  cluster: FaultCluster,
  id: NodeId,
  ...capabilities: readonly Name[]
): NodeWith<Name> {
  const node = getNode(cluster, id);
  const missing = capabilities.find((capability) => !(capability in node));
  if (missing === undefined) return node as NodeWith<Name>;
  throw new Error(`expected ${id} to support "${missing}", but in this world it does not`);
}

export function getNode(cluster: FaultCluster, id: NodeId): FaultNode {
  const node = cluster.nodes.find((each) => each.id === id);
  if (node === undefined) throw new Error(`expected a node of the cluster, got ${id}`);
  return node;
}

/** Formats nodes as `n3 (leader), n5`. */
export function formatNodes(targets: readonly NodeId[], leader: NodeId | undefined): string {
  return targets.map((node) => (node === leader ? `${node} (leader)` : node)).join(', ');
}

/** Concurrently starts the given nodes that are not running. */
export async function startNodes(
  cluster: FaultCluster,
  ids: readonly NodeId[],
): Promise<{ readonly running: readonly NodeId[] }> {
  await Promise.all(ids.map((id) => getNode(cluster, id).start()));
  return { running: ids };
}
