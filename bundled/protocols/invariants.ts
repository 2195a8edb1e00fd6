import type { Invariant } from '../../core/protocol/invariant.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import { balancerInvariants } from './balancer/invariants.ts';
import { chordInvariants } from './chord/invariants.ts';
import type { StoreName } from './index.ts';
import { kademliaInvariants } from './kademlia/invariants.ts';
import { paxosInvariants } from './paxos/invariants.ts';
import { entryAt as entryInSlot } from './paxos/slot-log.ts';
import type { PaxosState } from './paxos/state.ts';
import { quorumInvariants } from './quorum/invariants.ts';
import { raftInvariants } from './raft/invariants.ts';
import { entryAt } from './raft/log.ts';
import type { RaftState } from './raft/state.ts';
import { toReplicaInvariant, replicaInvariants } from './replica/invariants.ts';
import type { ReplicaState } from './replica/state.ts';
import { ringInvariants } from './ring/invariants.ts';
import { viewInvariants } from './views/invariants.ts';
import { entryAt as entryInViews } from './views/log.ts';
import type { ViewState } from './views/state.ts';
import { perShard, shardsInvariants } from './shards/invariants.ts';

/** Returns the voters if the log has a single configuration, otherwise null. */
function staticRaftMembers({ log: { configurations } }: RaftState): readonly NodeId[] | null {
  const [only, other] = configurations;
  return other === undefined ? (only?.configuration.members ?? null) : null;
}

function staticPaxosMembers({ configurations }: PaxosState): readonly NodeId[] | null {
  const [only, other] = configurations;
  return other === undefined && only?.slot === 0 ? only.members : null;
}

/**
 * Invariants of view-based log replication. Committed entries are stored by the view's members,
 * which may be fewer than a majority.
 */
const logInViewsInvariants = [
  ...viewInvariants.map(toReplicaInvariant<ViewState>),
  ...replicaInvariants<ViewState>(
    ({ log }, index) => entryInViews(log, index),
    () => null,
  ),
].map(skipIfAsync);

/**
 * Disables an invariant under asynchronous replication, which guarantees only eventual convergence.
 */
function skipIfAsync(
  invariant: Invariant<ReplicaState<ViewState>>,
): Invariant<ReplicaState<ViewState>> {
  return {
    ...invariant,
    watch() {
      const inner = invariant.watch();
      return {
        ...inner,
        check(node, state) {
          return state.agreement.settings.replication === 'async' ? null : inner.check(node, state);
        },
      };
    },
  };
}

const raftStoreInvariants = [
  ...raftInvariants.map(toReplicaInvariant<RaftState>),
  ...replicaInvariants<RaftState>(({ log }, index) => entryAt(log, index), staticRaftMembers),
];

/** The invariants of each bundled store. */
export const storeInvariants = {
  raft: raftStoreInvariants,
  paxos: [
    ...paxosInvariants.map(toReplicaInvariant<PaxosState>),
    ...replicaInvariants<PaxosState>(({ log }, slot) => entryInSlot(log, slot), staticPaxosMembers),
  ],
  quorum: quorumInvariants,
  'primary-backup': logInViewsInvariants,
  chain: logInViewsInvariants,
  balancer: balancerInvariants,
  shards: [...raftStoreInvariants.map(perShard), ...shardsInvariants],
  ring: ringInvariants,
  chord: chordInvariants,
  kademlia: kademliaInvariants,
} as const satisfies Readonly<Record<StoreName, readonly Invariant[]>>;
