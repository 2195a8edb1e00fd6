import type { Invariant } from '../../../core/protocol/invariant.ts';
import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { RaftState } from './state.ts';

/** A node's election state after its last step. */
type ElectionState = Pick<RaftState, 'term' | 'vote' | 'role'> & { readonly state: RaftState };

/**
 * "Each server will vote for at most one candidate in a given term" (§5.2), even across crashes,
 * because votes are persisted before the response (figure 2). So every voter that a candidate
 * counts has voted for it and remembers that for the rest of the term, and a vote is always for a
 * candidate that has reached its term.
 */
export const durableVotes: Invariant<RaftState> = {
  name: 'kept votes',
  summary: 'Every voter that a candidate counts has durably voted for it (Raft §5.2).',
  watch() {
    /** For a node that is down, the last state of its previous incarnation. */
    const known = new Map<NodeId, ElectionState>();
    return {
      check(node, state) {
        const { term, vote, role } = state;
        const before = known.get(node);
        const isSame =
          before?.state === state &&
          before.term === term &&
          before.vote === vote &&
          before.role === role;
        if (isSame && role !== 'candidate') return null;
        known.set(node, { state, term, vote, role });
        if (before?.role === 'leader' && term < before.term) {
          return `${node} has led term ${before.term}, but restarted in term ${term}: it may lead that term again`;
        }
        for (const { state: other } of known.values()) {
          const violation = findMiscount(other, state) ?? findMiscount(state, other);
          if (violation !== null) return violation;
        }
        return null;
      },
    };
  },
};

/** Describes an inconsistency between a candidate's tally and a voter's vote, or returns null. */
function findMiscount({ self, role, term, votes }: RaftState, voter: RaftState): string | null {
  if (voter.vote === self && voter.term > term) {
    return `${voter.self} has voted for ${self} in term ${voter.term}, who is in term ${term} and has not asked for it`;
  }
  const counts = (role === 'candidate' || role === 'leader') && votes[voter.self] === true;
  if (!counts || voter.term > term) return null;
  if (voter.term === term && voter.vote === self) return null;
  const is = `is in term ${voter.term} and has voted for ${voter.vote ?? 'no candidate'}`;
  return `${self} counts the vote of ${voter.self} in term ${term}, who ${is}`;
}
