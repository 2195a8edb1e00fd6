import type { Node } from '../../../core/cluster/cluster.ts';
import type { StatusSample } from '../../../core/faults/nemesis.ts';
import { findLeader } from '../../observer.ts';
import { waitForRecovery } from '../readiness.ts';
import {
  type Completion,
  describeLostResponses,
  requestUntilDone,
  sendToLeader,
  waitForEffect,
} from './admin-requests.ts';
import { type CheckContext, chooseProbedNodes } from './check-context.ts';
import { findServiceFailure } from './serving.ts';

/** One attempt may reach a leader that is just being replaced. */
const maxRejectionAttempts = 3;
/** Several rounds of gossip. */
const gossipMs = 1000;

/**
 * Removes or adds one member, and then reverts that. Each change must be acknowledged and known to
 * all its members, which must serve requests. If `restarts` is set, the first must also survive a
 * restart of all nodes. Resolves with a description of the failure, or with null.
 */
export async function findMembershipFailure(
  context: CheckContext,
  restarts: boolean,
): Promise<string | null> {
  const { cluster, members, prober, rng } = context;
  const toggled = rng.pick(cluster.nodes);
  const changed = cluster.nodes.filter((node) => members.includes(node) !== (node === toggled));
  if (changed.length === 0) return null;

  const completions: Completion[] = [];
  for (const wanted of [changed, members]) {
    const nodes = wanted.map(({ id }) => id);
    const cause = `after a request to ${wanted.includes(toggled) ? 'add' : 'remove'} ${toggled.id}`;
    context.earlyStop.annotateViolations(`in a final check, ${cause}`);
    await waitForGossip(context);
    const completion = await requestUntilDone(context, { op: 'members', nodes });
    completions.push(completion);
    const service = { nodes: chooseProbedNodes(wanted, rng), kinds: ['write', 'read'] as const };
    const failure =
      completion.failure ??
      (await findWrongMembers(context, wanted)) ??
      (restarts && wanted === changed ? await restartAll(context, wanted) : null) ??
      (await findServiceFailure(context, prober, service));
    if (failure !== null) return `${cause}, ${failure}`;
  }
  return describeLostResponses(completions, 'membership changes') ?? findUnknownMember(context);
}

/**
 * Without a leader, the membership spreads by gossip. A change that is requested of a node that has
 * not heard of the previous one is concurrent with it, and may lose.
 */
async function waitForGossip({ test, observer }: CheckContext): Promise<void> {
  const statuses = Object.values((await observer.look()).statuses);
  const isGossiped = statuses.some((each) => each?.role === 'equal' && each.members !== undefined);
  if (isGossiped) await test.clock.sleep(gossipMs);
}

/** Requests a member that does not exist, which must be rejected. */
async function findUnknownMember(context: CheckContext): Promise<string | null> {
  const nodes = [...context.members.map(({ id }) => id), `n${context.cluster.nodes.length + 1}`];
  for (let attempt = 1; ; attempt++) {
    const { kind, response } = await sendToLeader(context, { op: 'members', nodes });
    if (kind === 'refused' || context.earlyStop.signal.aborted) return null;
    if (kind === 'done' || attempt === maxRejectionAttempts) {
      return `a request to add a node that does not exist was not rejected (${response})`;
    }
  }
}

/**
 * Transfers the leadership twice. Each transfer must be acknowledged, and its target must then lead.
 * Resolves with a description of the failure, or with null.
 */
export async function findTransferFailure(context: CheckContext): Promise<string | null> {
  const { observer, members, rng } = context;
  if (members.length < 2) return null;
  const completions: Completion[] = [];
  while (completions.length < 2) {
    const leader = findLeader(await observer.look());
    const to = rng.pick(members.filter(({ id }) => id !== leader)).id;
    const cause = `after a request to make ${to} the leader`;
    context.earlyStop.annotateViolations(`in a final check, ${cause}`);
    const completion = await requestUntilDone(context, { op: 'transfer', to });
    completions.push(completion);
    const describe = (sample: StatusSample): string | null =>
      findLeader(sample) === to ? null : `${findLeader(sample) ?? 'no node'} leads`;
    const failure = completion.failure ?? (await waitForEffect(context, describe));
    if (failure !== null) return `${cause}, ${failure}`;
  }
  return describeLostResponses(completions, 'leadership transfers');
}

/** Nodes of a hash table report no members, and pass. */
function findWrongMembers(context: CheckContext, wanted: readonly Node[]): Promise<string | null> {
  const ids = new Set(wanted.map(({ id }) => id));
  return waitForEffect(context, ({ statuses }) => {
    for (const id of ids) {
      const { members = [...ids] } = statuses[id] ?? {};
      if (ids.symmetricDifference(new Set(members)).size === 0) continue;
      return `${id} has the members ${members.join(', ')}`;
    }
    return null;
  });
}

async function restartAll(context: CheckContext, wanted: readonly Node[]): Promise<string | null> {
  const { cluster } = context;
  context.earlyStop.annotateViolations('in a final check, after a restart of all nodes');
  await Promise.all(cluster.nodes.map((node) => node.kill()));
  await Promise.all(cluster.nodes.map((node) => node.start()));
  const failure = (await waitForRecovery(context)) ?? (await findWrongMembers(context, wanted));
  return failure === null ? null : `and a restart of all nodes, ${failure}`;
}
