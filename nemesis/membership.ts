import type { Link } from '../core/cluster/cluster.ts';
import type { FaultCluster } from '../core/faults/fault-cluster.ts';
import type { JsonObject } from '../core/json.ts';
import type { Nemesis } from '../core/faults/nemesis.ts';
import type { NodeId } from '../core/cluster/node-id.ts';
import { type MembershipData, chooseChange, describeChange } from './member-changes.ts';
import { tallyEvidence } from './tally.ts';
import { nodeVariants, linksBetween } from './targets.ts';

type Administer = NonNullable<FaultCluster['administer']>;

/** Timeouts of a membership change during injection and during healing. */
const injectMs = 2000;
const healMs = 60_000;

/**
 * Removes members, and adds them back on heal. A removed node keeps running: its effect on the
 * other nodes and its responses to clients are part of the fault.
 */
export const membership: Nemesis<MembershipData> = {
  name: 'membership',
  summary: 'removes or replaces members, or isolates the leader during a membership change',
  details: [
    'A system file needs `membership` hooks, and then has the variants `one`, `leader` and `follower`. A bundled algorithm can also add members if it has spare nodes, as with `--nodes 5 --set members=n1,n2,n3`.',
  ],
  variants: [...nodeVariants, 'swap', 'torn', 'halfway', 'churn'],
  selection: { isInAll: true, optInVariants: ['halfway', 'churn'] },
  requires: {
    needsPeers: true,
    administers: 'members',
    mechanisms: ['administer'],
    prerequisites: 'a system that supports membership changes',
    cutsLinks: true,
  },
  effects: { needsQuorumToHeal: true },
  unsupportedReason: explainNotAdministrable,
  choose: chooseChange,
  describe: describeChange,
  async inject({ variant, data }, cluster) {
    const { before, after = before, steps = [], side = [], waitMs = injectMs } = data;
    if (variant === 'churn') return churn(steps, cluster);
    if (variant === 'torn') await cluster.network.apply(isolateGroup(after, cluster));
    const answer = await changeMembers(cluster, after, waitMs);
    if (variant === 'halfway') await cluster.network.apply(isolateGroup(side, cluster));
    return createEvidence(cluster, answer);
  },
  async heal(fault, cluster) {
    if (['torn', 'halfway'].includes(fault.variant)) await cluster.network.apply({ cut: [] });
    const members = fault.data.before;
    const { done, response } = await changeMembers(cluster, members, healMs);
    if (done) return { members };
    const seconds = healMs / 1000;
    throw new Error(
      `expected the members to be ${members.join(', ')} again within ${seconds} s, got: ${response}`,
    );
  },
};

/**
 * Records the outcome of an administrative request as a fault's evidence. A request that timed out
 * may have started a change; only one that was always rejected had no effect.
 */
export function createEvidence(
  cluster: FaultCluster,
  { done, isRefused, response }: Awaited<ReturnType<Administer>>,
): JsonObject {
  const tally = { grantedRequests: Number(done), openRequests: Number(!done && !isRefused) };
  return { done, said: response, ...tallyEvidence(cluster, tally) };
}

async function churn(
  steps: readonly (readonly NodeId[])[],
  cluster: FaultCluster,
): Promise<JsonObject> {
  const answers = [];
  for (const nodes of steps) {
    answers.push(await changeMembers(cluster, nodes, injectMs / steps.length));
  }
  const granted = answers.filter(({ done }) => done).length;
  return createEvidence(cluster, {
    done: granted > 0,
    isRefused: answers.every(({ isRefused }) => isRefused),
    response: `${granted} of ${answers.length} were granted in time`,
  });
}

function isolateGroup(
  side: readonly NodeId[],
  { nodes }: FaultCluster,
): { readonly cut: readonly Link[] } {
  const rest = nodes.map(({ id }) => id).filter((id) => !side.includes(id));
  return { cut: linksBetween(side, rest) };
}

function changeMembers(
  cluster: FaultCluster,
  nodes: readonly NodeId[],
  withinMs: number,
): ReturnType<Administer> {
  return administer(cluster, { op: 'members', nodes }, withinMs);
}

/** Requests a membership change or a leadership transfer. Throws if the system supports neither. */
export function administer(
  cluster: FaultCluster,
  ...request: Parameters<Administer>
): ReturnType<Administer> {
  if (cluster.administer !== undefined) return cluster.administer(...request);
  throw new Error(`expected a cluster that can be administered, got one of ${cluster.world}`);
}

/** Returns why the cluster does not support membership changes, or null if it does. */
export function explainNotAdministrable(cluster: FaultCluster): string | null {
  return cluster.administer !== undefined ? null : 'the system does not support membership changes';
}
