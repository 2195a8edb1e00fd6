import type { CoveragePoint } from '../../core/protocol/coverage-point.ts';
import { chainCoveragePoints } from './chain/coverage-points.ts';
import type { StoreName } from './index.ts';
import { paxosCoveragePoints } from './paxos/coverage-points.ts';
import { quorumCoveragePoints } from './quorum/coverage-points.ts';
import { raftCoveragePoints } from './raft/coverage-points.ts';
import { replicaCoveragePoints } from './replica/coverage-points.ts';
import type { ReplicaState } from './replica/state.ts';
import { ringCoveragePoints } from './ring/coverage-points.ts';
import { shardsCoveragePoints } from './shards/coverage-points.ts';
import { viewCoveragePoints } from './views/coverage-points.ts';

/** Combines the coverage points of a consensus protocol with those of the replica layer. */
function withReplicaPoints<Inner>(
  points: readonly CoveragePoint<Inner>[],
): readonly CoveragePoint<ReplicaState<Inner>>[] {
  const inside = points.map((point) => ({
    ...point,
    isReached: ({ agreement }: ReplicaState<Inner>) => point.isReached(agreement),
  }));
  return [...inside, ...replicaCoveragePoints];
}

/** The coverage points that a campaign should reach, by store. */
export const storeCoveragePoints: Readonly<Record<StoreName, readonly CoveragePoint<never>[]>> = {
  raft: withReplicaPoints(raftCoveragePoints),
  paxos: withReplicaPoints(paxosCoveragePoints),
  quorum: quorumCoveragePoints,
  'primary-backup': withReplicaPoints(viewCoveragePoints),
  shards: shardsCoveragePoints,
  ring: ringCoveragePoints,
  chain: withReplicaPoints(chainCoveragePoints),
  balancer: [],
  chord: [],
  kademlia: [],
};
