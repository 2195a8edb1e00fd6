import type { Fault, FaultContext } from '../core/faults/nemesis.ts';
import type { NodeId } from '../core/cluster/node-id.ts';
import { type FaultParameters, type View, chooseNodes, formatNodes } from './targets.ts';

export type MembershipData = Readonly<{
  before: readonly NodeId[];
  /** The requested members. Absent for `churn`, which requests each of `steps`. */
  after?: readonly NodeId[];
  steps?: readonly (readonly NodeId[])[];
  /** For `halfway`: the nodes that are cut off, and how long after the request. */
  side?: readonly NodeId[];
  waitMs?: number;
}>;

type Change = Omit<Fault<MembershipData>, 'kind' | 'summary'>;

/**
 * Chooses the membership change for a variant of `membership`. It starts from the initial members,
 * which the previous change has restored. The current ones are unknown while there is no leader.
 */
export function chooseChange(
  variant: string,
  observed: FaultContext,
): Fault<MembershipData> | null {
  const { initialMembers: members } = observed;
  const context = members === undefined ? observed : { ...observed, members };
  const change = chooseMembers(variant, context);
  if (change === null) return null;
  const { data, ...rest } = change;
  return { kind: 'membership', ...rest, summary: describeChange(change, context), data };
}

export function describeChange(
  { variant, targets, data }: FaultParameters<MembershipData>,
  { leader }: View,
): string {
  const { before, after = [], steps, side = [], waitMs = 0 } = data;
  if (steps !== undefined) return `${steps.length} membership changes requested in a row`;
  if (variant === 'torn')
    return `${after.join(', ')} cut off, and asked to become the only members`;
  // Without a known leader, the first of `side` stands for it.
  if (variant === 'halfway')
    return `membership change to ${after.join(', ')} requested; within ${waitMs} ms ${formatNodes(side, leader ?? side[0])} cut off`;
  const out = `${formatNodes(targets, leader)} removed from the cluster`;
  const joining = after.filter((node) => !before.includes(node));
  return joining.length === 0 ? out : `${out}, and ${joining.join(', ')} added`;
}

function chooseMembers(variant: string, context: FaultContext): Change | null {
  if (variant === 'torn') return chooseTorn(context);
  if (variant === 'halfway') return chooseHalfway(context);
  if (variant === 'churn') return chooseChurn(context);
  return chooseLeaving(variant, context);
}

/** Removes members. With `swap`, the nodes that are not members replace them. */
function chooseLeaving(variant: string, context: FaultContext): Change | null {
  const { nodes, members = nodes, afflicted: faulted } = context;
  const ofMembers = { ...context, nodes: members };
  const leaving = chooseNodes(variant === 'swap' ? 'minority' : variant, ofMembers);
  if (leaving === null || leaving.length === members.length) return null;
  const joining =
    variant === 'swap' ? listSpareNodes(context).filter((id) => !faulted.has(id)) : [];
  const after = [...members.filter((node) => !leaving.includes(node)), ...joining];
  const data = { before: members, after };
  return { variant, targets: leaving, data };
}

/**
 * Isolates the leader from the other members, and at the same time asks it to reconfigure to the
 * non-members or, if there are none, to a subset of the members. Its side must not act as the whole
 * cluster (Raft §6, figure 10).
 */
function chooseTorn(context: FaultContext): Change | null {
  const { nodes, members = nodes, leader = members[0], maxAfflicted: maxFaulted, rng } = context;
  if (leader === undefined || context.afflicted.size > 0) return null;
  const others = rng.shuffle(members.filter((node) => node !== leader));
  const spares = listSpareNodes(context);
  const joining = spares.length > 0 ? spares : others.slice(0, maxFaulted - 1);
  const after = [leader, ...joining];
  if (others.every((node) => after.includes(node))) return null;
  const data = { before: members, after };
  return { variant: 'torn', targets: [], alone: true, data };
}

/**
 * Removes followers, replacing them with spare nodes if there are any. While the change is in
 * progress, it isolates the leader with or without the new members, so that the two sides disagree
 * about the membership.
 */
function chooseHalfway(context: FaultContext): Change | null {
  const { nodes, members = nodes, leader = members[0], rng } = context;
  if (leader === undefined || context.afflicted.size > 0) return null;
  const spares = rng.shuffle(listSpareNodes(context));
  const count = rng.int(1, Math.max(1, spares.length));
  const joining = spares.slice(0, count);
  const leaving = rng.shuffle(members.filter((node) => node !== leader)).slice(0, count);
  const after = [...members.filter((node) => !leaving.includes(node)), ...joining];
  const side = rng.pick([[leader], [leader, ...joining]]);
  const waitMs = rng.pick([5, 10, 20, 40, 80, 150]);
  const data = { before: members, after, side, waitMs };
  return { variant: 'halfway', targets: [], alone: true, data };
}

/**
 * The number of changes that `churn` requests. Together they get the timeout of a single change.
 */
const churnSteps = 12;

/**
 * Requests a series of configurations without waiting long for any, so that successive leaders
 * start different changes.
 */
function chooseChurn({ nodes, members = nodes, rng }: FaultContext): Change {
  const steps = Array.from({ length: churnSteps }, () => {
    const count = Math.max(1, members.length + rng.int(-1, 1));
    return rng.shuffle(nodes).slice(0, count).sort();
  });
  const data = { before: members, steps };
  return { variant: 'churn', targets: [], data };
}

function listSpareNodes({ nodes, members = nodes }: FaultContext): readonly NodeId[] {
  return nodes.filter((node) => !members.includes(node));
}
