import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { ConsensusSnapshot } from '../consensus.ts';
import type { RaftState } from '../raft/state.ts';
import type { NodeReport } from './choose-view.ts';
import type { ViewLog } from './log.ts';
import type { Progress } from './progress.ts';
import type { ViewSettings } from './settings.ts';
import type { RegisteredView, View } from './view.ts';

/** The state of one node. */
export interface ViewState {
  readonly self: NodeId;
  readonly nodes: readonly NodeId[];
  readonly settings: ViewSettings;
  readonly register: RegisterState;
  /** The current view. Its number never decreases, even across a crash. */
  view: View;
  /** The view in which this incarnation started. The node cannot act as its primary. */
  readonly startedIn: number;
  readonly log: ViewLog;
  snapshot: ConsensusSnapshot | undefined;
  /**
   * The log matches the primary's up to this index. Undefined until the upstream node has confirmed
   * a match in this view.
   */
  agreedIndex: number | undefined;
  /**
   * An upper bound on the indexes committed before this view or incarnation. Undefined until known.
   */
  floorIndex: number | undefined;
  /**
   * An upper bound on the indexes that an earlier incarnation may have seen committed in this view.
   */
  ownFloorIndex: number;
  /** All members have the log up to this index, according to the view's decider. */
  decidedIndex: number;
  /** When the view's decider last sent a commit notice, or when this node entered the view. */
  deciderHeardMs: number;
  commitIndex: number;
  appliedIndex: number;
  readonly disk: DiskProgress;
  /** The replication progress of each downstream node. */
  downstream: Record<NodeId, Progress>;
  incoming: IncomingSnapshot | undefined;
  reading: ReadState;
  /** The end of the lease that this node has granted. It enters no other view before then. */
  promisedUntilMs: number;
  heartbeatAtMs: number;
  /** Whether proposals or reads are waiting for the next tick. */
  hasDeferredWork: boolean;
  readonly counters: ViewCounters;
}

/** This node's replica of the view register, and its state as view manager. */
export interface RegisterState {
  readonly raft: RaftState;
  latest: RegisteredView;
  /** Raft's durable data, which every new snapshot of the node must include. */
  kept: RegisterStorage;
  /** Raft's writes in flight, with the node's persist number and Raft's own. */
  readonly writes: { readonly number: number; readonly own: number }[];
  ownWrites: number;
  /** When this node became the view manager, or undefined if it is not. */
  watchingSinceMs: number | undefined;
  reports: Record<NodeId, NodeReport>;
  heardMs: Record<NodeId, number>;
  /** The Raft index of the last proposed command. */
  proposedIndex: number;
}

export interface RegisterStorage {
  readonly snapshot?: ConsensusSnapshot;
  readonly records: readonly unknown[];
}

/** Tracks which writes are durable, as reported by `persisted` inputs. */
export interface DiskProgress extends Omit<RaftState['disk'], 'hardNumber'> {
  /** The number of the write that contains the current view. */
  enteredIn: number;
}

/** A partially received snapshot. */
export interface IncomingSnapshot {
  readonly view: number;
  readonly index: number;
  readonly size: number;
  offset: number;
  readonly chunks: string[];
}

/** The state of reads. Each waits for the first confirmation round that starts after it arrives. */
export interface ReadState {
  waiting: { readonly id: number; readonly round: number }[];
  lastRound: number;
  /** The most recent rounds with their start times. */
  begun: readonly { readonly round: number; readonly atMs: number }[];
  /** The last round that each other member has confirmed. */
  confirmed: Record<NodeId, number>;
  /** The decided index that the decider reported with its confirmation. */
  index: number;
  /** No other member enters a new view before this time. */
  leaseUntilMs: number;
}

export interface ViewCounters {
  messagesSent: number;
  proposals: number;
  rejected: number;
  viewsEntered: number;
  viewsProposed: number;
  entriesSent: number;
  truncations: number;
  startsOver: number;
  readRounds: number;
  cleanReads: number;
  compactions: number;
  snapshotsSent: number;
  snapshotsInstalled: number;
}

/** Creates a node's statistics counters, all zero. */
export function zeroCounters(): ViewCounters {
  return {
    messagesSent: 0,
    proposals: 0,
    rejected: 0,
    viewsEntered: 0,
    viewsProposed: 0,
    entriesSent: 0,
    truncations: 0,
    startsOver: 0,
    readRounds: 0,
    cleanReads: 0,
    compactions: 0,
    snapshotsSent: 0,
    snapshotsInstalled: 0,
  };
}
