import type { Link, LinkImpairments } from '../core/cluster/cluster.ts';
import type { FaultCluster } from '../core/faults/fault-cluster.ts';
import type { JsonObject } from '../core/json.ts';
import type { Fault, FaultContext, Nemesis } from '../core/faults/nemesis.ts';
import type { NodeId } from '../core/cluster/node-id.ts';
import type { Rng } from '../core/math/rng.ts';
import {
  type FaultParameters,
  type View,
  chooseNodes,
  formatNodes,
  isBetweenRoles,
  listDistinctLinks,
  listLinkedNodes,
  mergeFaults,
} from './targets.ts';

export type ImpairmentData = Readonly<{ links: readonly Readonly<Link & LinkImpairments>[] }>;

/** Returns why the cluster's links cannot be impaired, or null if they can. */
export function explainNotImpairable({ network, world }: FaultCluster): string | null {
  return network.impair !== undefined
    ? null
    : `the ${world} world cannot impair the links of this system`;
}

/** Rejects if the network lacks a mechanism for the impairments of a sample fault of this variant. */
export async function tryImpairments(
  nemesis: Nemesis<ImpairmentData>,
  { nodes, network }: FaultCluster,
  variant: string,
  rng: Rng,
): Promise<void> {
  const sample = nemesis.choose(variant, {
    nodes: nodes.map(({ id }) => id),
    leader: nodes[0]?.id,
    afflicted: new Set(),
    maxAfflicted: 1,
    intensity: 'high',
    rng,
  });
  if (sample === null) return;
  await network.assertCanImpair?.(sample.data.links);
}

/** Applies the fault's impairments to its links. */
export async function injectImpairments(
  { data: { links } }: Fault<ImpairmentData>,
  { network }: FaultCluster,
): Promise<JsonObject> {
  if (network.impair === undefined)
    throw new Error('expected a network whose links can be impaired');
  const evidence = await network.impair(links);
  return { links: links.length, ...evidence };
}

/** Removes all link impairments from the network. */
export async function healImpairments(
  _fault: Fault,
  { network }: FaultCluster,
): Promise<JsonObject> {
  const evidence = await network.impair?.([]);
  return { links: 0, ...evidence };
}

/** Combines the impairments of several faults, unless two of them impair the same link. */
export function mergeImpairments(
  faults: readonly Fault<ImpairmentData>[],
): Fault<ImpairmentData> | null {
  const links = faults.flatMap(({ data }) => data.links);
  return listDistinctLinks(links).length === links.length ? mergeFaults(faults, { links }) : null;
}

/** The target nodes and their links in one or both directions. */
export interface LinkSelection {
  readonly targets: readonly NodeId[];
  readonly links: readonly Link[];
}

/**
 * Chooses the links of one node, the leader or a minority. Links among the other nodes are not
 * affected. Between two roles, it chooses all links from the peers.
 */
export function chooseLinks(context: FaultContext): LinkSelection | null {
  const { nodes, named, peers, rng } = context;
  if (peers !== undefined) return selectReplyLinks(named ?? nodes, peers);
  const targetKind = named === undefined ? rng.pick(['one', 'leader', 'minority']) : 'minority';
  const targets = chooseNodes(targetKind, context);
  if (targets === null) return null;
  const direction = rng.pick(['from', 'to', 'of'] as const);
  const others = listLinkedNodes(context).filter((node) => !targets.includes(node));
  const out = targets.flatMap((from) => others.map((to) => ({ from, to })));
  const back = out.map(({ from, to }) => ({ from: to, to: from }));
  const links = { from: out, to: back, of: [...out, ...back] }[direction];
  return { targets, links };
}

/** A request that took effect and whose reply is lost or late is the hardest case for its sender. */
function selectReplyLinks(targets: readonly NodeId[], peers: readonly NodeId[]): LinkSelection {
  const links = targets.flatMap((to) => peers.map((from) => ({ from, to })));
  return { targets, links };
}

/** Names the links that `chooseLinks` has selected, such as `the links to n3 (leader)`. */
export function describeLinks(
  { targets, data: { links } }: FaultParameters<ImpairmentData>,
  view: View,
): string {
  const hasOutgoing = links.some(({ from }) => targets.includes(from));
  const hasIncoming = links.some(({ to }) => targets.includes(to));
  const senders = [...new Set(links.map(({ from }) => from))];
  if (!hasOutgoing && isBetweenRoles([...senders, ...targets], view))
    return `the links from ${senders.join(' ')} to ${targets.join(' ')}`;
  const direction = hasOutgoing ? (hasIncoming ? 'of' : 'from') : 'to';
  return `the links ${direction} ${formatNodes(targets, view.leader)}`;
}

/** Returns the parameters that apply the same impairments to all selected links. */
export function impairLinks(
  { links }: LinkSelection,
  impairments: LinkImpairments,
): ImpairmentData {
  return { links: links.map((link) => ({ ...link, ...impairments })) };
}
