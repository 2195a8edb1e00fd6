import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { ConsensusSnapshot } from '../consensus.ts';
import type { RaftSettings } from './settings.ts';
import type { Counters } from './counters.ts';
import type { RaftLog } from './log.ts';
import type { Progress } from './progress.ts';

export type RaftRole = 'follower' | 'pre-candidate' | 'candidate' | 'leader';

/** The state of one node, as plain data. The core fields are those of figure 2 in the paper. */
export interface RaftState {
  readonly self: NodeId;
  /** All other nodes of the cluster. The log determines which of them vote. */
  readonly peers: readonly NodeId[];
  readonly settings: RaftSettings;
  readonly seed: number;
  /** Number of random election timeouts chosen so far. */
  draws: number;

  role: RaftRole;
  term: number;
  vote: NodeId | null;
  leader: NodeId | undefined;
  readonly log: RaftLog;
  snapshot: ConsensusSnapshot | undefined;
  commitIndex: number;
  appliedIndex: number;
  readonly disk: DiskProgress;

  /** When to start an election. Unused by leaders. */
  electionDueMs: number;
  electionTimeoutMs: number;
  /** When this node last heard from the leader of its term; -Infinity for never. */
  heardMs: number;
  /** The votes received as a candidate or pre-candidate. */
  votes: Record<NodeId, boolean>;
  incoming: IncomingSnapshot | undefined;
  /** Set only while this node is the leader. */
  leading: Leadership | undefined;
  readonly counters: Counters;
}

/** Tracks which of this node's writes are durable, as reported by `persisted` inputs. */
export interface DiskProgress {
  written: number;
  synced: number;
  /** The number of the write that contains the latest term and vote. */
  hardNumber: number;
  /** The highest durable log index. */
  durableIndex: number;
  /** The first index that has not been written yet, or Infinity. */
  unwrittenFrom: number;
  /** In-flight writes, and the last index that each makes durable. */
  pending: { readonly number: number; lastIndex: number }[];
}

/** A partially received snapshot. */
export interface IncomingSnapshot {
  readonly term: number;
  readonly index: number;
  readonly size: number;
  offset: number;
  readonly chunks: string[];
}

export interface Leadership {
  /** Progress of the other voters and of learners. */
  progress: Record<NodeId, Progress>;
  /** The index of this term's initial no-op. */
  firstIndex: number;
  /** Whether proposals or reads are waiting for the next call of `runLeader`. */
  hasDeferredWork: boolean;
  heartbeatDueMs: number;
  /** Heartbeat rounds not yet acknowledged by a quorum, oldest first. */
  rounds: { readonly round: number; readonly sentMs: number }[];
  lastRound: number;
  /** The last round that a quorum acknowledged, and its send time. No later leader existed then. */
  confirmedRound: number;
  confirmedMs: number;
  /** Pending reads, oldest first. Each waits for the first round that starts after its arrival. */
  readonly reads: { readonly id: number; readonly round: number }[];
  /** At most one membership change or leadership transfer is in progress at a time. */
  change: MembershipChange | undefined;
  handover: Handover | undefined;
  /** Whether TimeoutNow was sent in this term, which lets voters ignore the lease. */
  isLeaseBroken: boolean;
}

/** A membership change in progress. */
export interface MembershipChange {
  /** The request id, or undefined if an earlier leader started the change. */
  readonly id: number | undefined;
  readonly members: readonly NodeId[];
  phase: 'catching-up' | 'joint' | 'final';
  /** The log index of this phase's configuration. */
  index: number;
  /** The current catch-up round, and the index that learners must reach in it. */
  round: { readonly number: number; readonly index: number; readonly beganMs: number };
  /** The combined progress of all learners. */
  reached: number;
  /** The time by which learners must make further progress. */
  deadlineMs: number;
}

/** A leadership transfer in progress. */
export interface Handover {
  readonly id: number;
  readonly to: NodeId;
  readonly deadlineMs: number;
  /** Whether TimeoutNow has been sent. */
  isSent: boolean;
}
