// The ambushes that need only each node's role and term, and so work on simulated and real nodes.
import type { NodeId } from '../cluster/node-id.ts';
import type { RoleInfo } from '../protocol/protocol.ts';
import type { Rng } from '../math/rng.ts';

/** The observations and faults available to an election trigger. */
export interface ElectionContext {
  readonly nodes: readonly NodeId[];
  readonly rng: Rng;
  /** Returns the node's role and term, or undefined while it is down. */
  standing(node: NodeId): RoleInfo | undefined;
  /** Crashes the node as soon as its message is on its way, and restarts it immediately. */
  cutPower(node: NodeId, reason: string): void;
  /** Isolates the node. In clusters of four or more, other nodes may be isolated with it. */
  isolate(node: NodeId, reason: string): void;
  /**
   * Isolates each node separately and holds its messages. Each link releases them at the end of
   * this cut or a later one.
   */
  delayMessages(nodes: readonly NodeId[], reason: string): void;
}

export interface ElectionTrigger {
  /** Called before each message, which a fault injected by this call still affects. */
  sends(node: NodeId): void;
}

export type ElectionVariant = 'new-leader' | 'second-election' | 'bare-majority';

export const electionTriggers: Readonly<
  Record<ElectionVariant, (context: ElectionContext) => ElectionTrigger>
> = {
  // Leaves entries of several terms on minorities, as in figure 8 of the Raft paper.
  'new-leader': (context) => ({ sends: isolateLeaders(context, [0, 1, 2, 4, 8, 16]) }),
  'second-election'(context) {
    const voters = crashVoters(context);
    const winners = isolateLeaders(context, [0]);
    return {
      sends(node) {
        voters(node);
        winners(node);
      },
    };
  },
  'bare-majority': (context) => ({ sends: forceBareMajorities(context) }),
};

/**
 * Isolates each leader after a randomly chosen number of messages. This includes the current
 * leader, to force an election.
 */
function isolateLeaders(
  context: ElectionContext,
  messages: readonly number[],
): (node: NodeId) => void {
  const leaderships = new Map<NodeId, { readonly term: number; left: number }>();
  return (node) => {
    const standing = context.standing(node);
    if (standing?.role !== 'leader') return;
    const { term } = standing;
    const known = leaderships.get(node);
    const leadership = known?.term === term ? known : { term, left: context.rng.pick(messages) };
    leaderships.set(node, leadership);
    if (leadership.left-- === 0) context.isolate(node, `leading term ${term}`);
  };
}

/**
 * Cuts a follower's power after its first message in a term, which is its vote or promise. Only
 * once per term, so that a second election can succeed.
 */
function crashVoters(context: ElectionContext): (node: NodeId) => void {
  const terms = new Map(context.nodes.map((node) => [node, context.standing(node)?.term ?? 0]));
  return (node) => {
    const standing = context.standing(node);
    if (standing === undefined || standing.term <= (terms.get(node) ?? 0)) return;
    terms.set(node, standing.term);
    if (standing.role === 'follower')
      context.cutPower(node, `first answer in term ${standing.term}`);
  };
}

/**
 * Lets each leader reach only a bare majority for a few rounds, then isolates it. The next leader
 * is also elected by a bare majority, so quorums intersect in a single node on which safety
 * depends.
 */
function forceBareMajorities(context: ElectionContext): (node: NodeId) => void {
  const { nodes, rng } = context;
  const minority = Math.floor((nodes.length - 1) / 2);
  let leadership = { term: -1, left: 0 };
  return (node) => {
    const standing = context.standing(node);
    if (standing?.role !== 'leader' || standing.term < leadership.term) return;
    const { term } = standing;
    const others = (): NodeId[] => rng.shuffle(nodes.filter((other) => other !== node));
    if (term > leadership.term) {
      leadership = { term, left: nodes.length * rng.pick([2, 4, 8]) };
      context.delayMessages(others().slice(0, minority), `left out of term ${term}`);
    } else if (--leadership.left === 0) {
      context.delayMessages([node, ...others()].slice(0, minority), `at the end of term ${term}`);
    }
  };
}
