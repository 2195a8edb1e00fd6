import type { NodeId } from '../../../core/cluster/node-id.ts';

/**
 * A proposal number (Paxos Made Simple §2.2), ordered by round and then by node name. No two nodes
 * share a ballot, and a node never reuses one, because its round is durable before the ballot is
 * sent.
 */
export interface Ballot {
  readonly round: number;
  readonly node: NodeId;
}

/** Lower than every real ballot. */
export const noBallot: Ballot = { round: 0, node: '' };

/**
 * Returns a negative number, zero or a positive number if the first ballot is lower, equal or
 * higher.
 */
export function compareBallots(one: Ballot, other: Ballot): number {
  if (one.round !== other.round) return one.round - other.round;
  if (one.node === other.node) return 0;
  return one.node < other.node ? -1 : 1;
}

export function isSameBallot(one: Ballot, other: Ballot): boolean {
  return one === other || (one.round === other.round && one.node === other.node);
}

export function higherBallot(one: Ballot, other: Ballot): Ballot {
  return compareBallots(one, other) >= 0 ? one : other;
}
