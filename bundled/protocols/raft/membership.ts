import type { NodeId } from '../../../core/cluster/node-id.ts';

/** The voters named by a log entry. A configuration takes effect as soon as it is appended (§6). */
export interface Configuration {
  readonly members: readonly NodeId[];
  /** In the joint phase, the old members, of which a majority is also required. */
  readonly former?: readonly NodeId[];
}

/** Requires `count` of the `voters`. The joint phase has two quorums, and both must be met. */
export interface Quorum {
  readonly voters: readonly NodeId[];
  readonly count: number;
}

/** A configuration and its log index. The initial configuration has index 0. */
export interface IndexedConfiguration {
  readonly index: number;
  readonly configuration: Configuration;
  /** The quorums required to elect a leader, commit an entry or confirm leadership. */
  quorums: readonly Quorum[];
}

/** Pairs a configuration with its log index and its quorums. */
export function indexConfiguration(
  index: number,
  configuration: Configuration,
): IndexedConfiguration {
  return { index, configuration, quorums: quorumsOf(configuration) };
}

/**
 * Returns the quorums that a decision needs, each as its voters and the required count: a majority
 * of the members and, in the joint phase, a separate majority of the old members (§6).
 */
export function quorumsOf({ members, former }: Configuration): Quorum[] {
  const halves = former === undefined ? [members] : [former, members];
  return halves.map((voters) => ({ voters, count: Math.floor(voters.length / 2) + 1 }));
}

/** Returns all voters, without duplicates. */
export function votersOf({ members, former = [] }: Configuration): NodeId[] {
  return [...new Set([...former, ...members])];
}

/** Whether a node votes: it is a member or, during joint consensus, an old member. */
export function isVoter({ members, former }: Configuration, node: NodeId): boolean {
  return members.includes(node) || former?.includes(node) === true;
}

/**
 * Returns the highest value that every quorum has reached, such as the highest replicated index.
 */
export function jointQuorumValue(
  quorums: readonly Quorum[],
  valueOf: (node: NodeId) => number,
): number {
  let reached = Infinity;
  for (const quorum of quorums) reached = Math.min(reached, quorumValue(quorum, valueOf));
  return reached;
}

/** A reused buffer. Allocating one per step caused most of a leader's garbage. */
const descending: number[] = [];

/** Returns the highest value that at least `count` voters have reached. */
function quorumValue({ voters, count }: Quorum, valueOf: (node: NodeId) => number): number {
  for (let at = 0; at < voters.length; at++) {
    const value = valueOf(voters[at] as NodeId);
    let position = at;
    for (; position > 0 && (descending[position - 1] as number) < value; position--) {
      descending[position] = descending[position - 1] as number;
    }
    descending[position] = value;
  }
  return count > voters.length ? -Infinity : (descending[count - 1] as number);
}
