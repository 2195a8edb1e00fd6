import type { Fault, FaultContext } from '../core/nemesis.ts';
import type { NodeId } from '../core/node-id.ts';
import { chooseNodes, listed } from './targets.ts';

/** Which members a shape of `membership` asks for. */
export function chooseChange(variant: string, context: FaultContext): Fault | null {
  if (variant === 'torn') return chooseTorn(context);
  if (variant === 'halfway') return chooseHalfway(context);
  if (variant === 'churn') return chooseChurn(context);
  return chooseLeaving(variant, context);
}

/** Removes members. With `swap`, the nodes that are not members replace them. */
function chooseLeaving(variant: string, context: FaultContext): Fault | null {
  const { nodes, leader, members = nodes, afflicted } = context;
  const ofMembers = { ...context, nodes: members };
  const leaving = chooseNodes(variant === 'swap' ? 'minority' : variant, ofMembers);
  if (leaving === null || leaving.length === members.length) return null;
  const joining = variant === 'swap' ? waitingIn(context).filter((id) => !afflicted.has(id)) : [];
  const after = [...members.filter((node) => !leaving.includes(node)), ...joining];
  const out = `${listed(leaving, leader)} no longer a member`;
  const summary = joining.length === 0 ? out : `${out}, but ${joining.join(', ')}`;
  const data = { before: members, after };
  return { kind: 'membership', variant, targets: leaving, summary, data };
}

/**
 * Cuts the leader off from the other members and at the same time tells it to go on with the nodes
 * that are not members or, if there are none, with some of the members. Its side must not act as
 * the whole cluster (Raft §6, figure 10).
 */
function chooseTorn(context: FaultContext): Fault | null {
  const { nodes, members = nodes, leader = members[0], maxAfflicted, rng } = context;
  if (leader === undefined || context.afflicted.size > 0) return null;
  const others = rng.shuffle(members.filter((node) => node !== leader));
  const waiting = waitingIn(context);
  const joining = waiting.length > 0 ? waiting : others.slice(0, maxAfflicted - 1);
  const after = [leader, ...joining];
  if (others.every((node) => after.includes(node))) return null;
  const summary = `cluster split, ${after.join(', ')} told to go on alone`;
  const data = { before: members, after };
  return { kind: 'membership', variant: 'torn', targets: [], alone: true, summary, data };
}

/**
 * Removes followers, for nodes that wait where there are any. While the change is under way it cuts the leader off,
 * with the newcomers or without. The two sides then disagree on who the members are.
 */
function chooseHalfway(context: FaultContext): Fault | null {
  const { nodes, members = nodes, leader = members[0], rng } = context;
  if (leader === undefined || context.afflicted.size > 0) return null;
  const waiting = rng.shuffle(waitingIn(context));
  const count = rng.int(1, Math.max(1, waiting.length));
  const joining = waiting.slice(0, count);
  const leaving = rng.shuffle(members.filter((node) => node !== leader)).slice(0, count);
  const after = [...members.filter((node) => !leaving.includes(node)), ...joining];
  const side = rng.pick([[leader], [leader, ...joining]]);
  const waitMs = rng.pick([5, 10, 20, 40, 80, 150]);
  const summary = `${after.join(', ')} asked for as members; within ${waitMs} ms ${listed(side, leader)} cut off`;
  const data = { before: members, after, side, waitMs };
  return { kind: 'membership', variant: 'halfway', targets: [], alone: true, summary, data };
}

/** How many changes a churn asks for. They share the time of one. */
const churnSteps = 12;

/**
 * Asks for one set of members after the other, and does not wait long for any. So leaders that follow each other
 * begin different changes.
 */
function chooseChurn({ nodes, members = nodes, rng }: FaultContext): Fault {
  const steps = Array.from({ length: churnSteps }, () => {
    const count = Math.max(1, members.length + rng.int(-1, 1));
    return rng.shuffle(nodes).slice(0, count).sort();
  });
  const summary = `${churnSteps} changes of members asked for in a row`;
  const data = { before: members, steps };
  return { kind: 'membership', variant: 'churn', targets: [], summary, data };
}

function waitingIn({ nodes, members = nodes }: FaultContext): readonly NodeId[] {
  return nodes.filter((node) => !members.includes(node));
}
