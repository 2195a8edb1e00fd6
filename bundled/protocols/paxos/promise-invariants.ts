import type { Invariant } from '../../../core/protocol/invariant.ts';
import type { NodeId } from '../../../core/cluster/node-id.ts';
import { compareBallots } from './ballot.ts';
import type { PaxosState, Role } from './state.ts';

interface ProposerState {
  readonly state: PaxosState;
  readonly role: Role;
  /** The number of promises that it has counted. */
  readonly count: number;
}

/**
 * "An acceptor must remember its intended response in stable storage before it sends it" (Paxos
 * Made Simple §2.5). So every acceptor that a proposer counts has promised that ballot or a higher
 * one, even after a crash.
 */
export const durablePromises: Invariant<PaxosState> = {
  name: 'counted promises',
  summary:
    'Every acceptor that a proposer counts has durably promised its ballot (Paxos Made Simple §2.5).',
  watch() {
    /** For a node that is down, the last state of its previous incarnation. */
    const known = new Map<NodeId, ProposerState>();
    return {
      check(node, state) {
        const { role } = state;
        const count = promisesOf(role).length;
        const before = known.get(node);
        // Within one incarnation promises only increase, which another invariant checks.
        if (before?.state === state && before.role === role && before.count === count) return null;
        known.set(node, { state, role, count });
        for (const { state: other } of known.values()) {
          const violation = findMiscount(other, state) ?? findMiscount(state, other);
          if (violation !== null) return violation;
        }
        return null;
      },
    };
  },
};

function promisesOf(role: Role): readonly NodeId[] {
  return 'promises' in role ? role.promises.nodes : [];
}

/**
 * Describes an inconsistency between a proposer's tally and an acceptor's promise, or returns null.
 */
function findMiscount({ self, role }: PaxosState, acceptor: PaxosState): string | null {
  if (!('promises' in role) || acceptor.self === self) return null;
  if (!promisesOf(role).includes(acceptor.self)) return null;
  if (compareBallots(acceptor.promised, role.ballot) >= 0) return null;
  const { round, node } = acceptor.promised;
  return `${self} counts ${acceptor.self} for ballot ${role.ballot.round}, who has promised ${round}/${node}`;
}
