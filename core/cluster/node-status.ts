import type { NodeId } from './node-id.ts';

/** A node that does not report its status within this time counts as unresponsive. */
export const statusDeadlineMs = 500;

/**
 * The status that a node reports. `term` is the Raft term or the round of the Paxos ballot. If the
 * system has no leader or reports none, a node that serves clients is `equal`, and one that does
 * not is `other`.
 */
export interface NodeStatus {
  readonly id: NodeId;
  readonly role: 'leader' | 'follower' | 'candidate' | 'other' | 'equal';
  readonly term: number;
  readonly leader?: NodeId;
  /**
   * Its view of each shard, by name, if every shard has its own leader. `role` is then `leader` if
   * it leads any of them.
   */
  readonly shards?: Readonly<Record<string, ShardStatus>>;
  /** Why it does not serve clients, if that is known. */
  readonly obstacle?: string;
  /** The voting members, as this node knows them. Absent if membership is fixed. */
  readonly members?: readonly NodeId[];
  readonly commitIndex?: number;
  readonly appliedIndex?: number;
  /** A hash of its state at `appliedIndex`. */
  readonly stateHash?: string;
  /** @internal Whether the system is restoring its redundancy, and may not survive another failure yet. */
  readonly isDegraded?: boolean;
  /** @internal The unknown fields of its report, which may be misspelled. */
  readonly ignoredFields?: readonly string[];
  /** Counters by name (elections, messages, fsyncs, …). */
  readonly counters?: Readonly<Record<string, number>>;
}

/** A node's role in one shard, and the leader that it follows there. */
export type ShardStatus = Pick<
  NodeStatus,
  'role' | 'term' | 'leader' | 'appliedIndex' | 'stateHash'
>;

/** What the fields of a system's `leader` reports mean. */
export interface LeaderReports {
  /**
   * - `election`: the term in which the node was elected, read together with its role.
   * - `last-entry`: the term of the last applied entry, so a new leader reports its predecessor's.
   * - `approximate`: the role and the term may be from different moments, and are not checked.
   */
  readonly term?: 'election' | 'last-entry' | 'approximate';
  /**
   * - `exact`: the hash is that of the state at the reported index.
   * - `approximate`: it may lag behind the index, and is compared only while the cluster is idle.
   */
  readonly hash?: 'exact' | 'approximate';
}
